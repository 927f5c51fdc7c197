package io.stanchion.node.config.security;

import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.PeerNames;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.gateway.security.tls.TlsSettings.Files;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the block {@code tls} of nats-server. */
public final class TlsType extends NestedType<TlsSettings> {
    private static final long AUTO_MILLIS = 50;

    /** The curves by their names in nats-server, with their names in the TLS registry. */
    private static final Map<String, String> CURVES =
            Map.of("X25519", "x25519", "CurveP256", "secp256r1", "CurveP384", "secp384r1", "CurveP521", "secp521r1");

    /** Post-quantum groups that nats-server knows. Java 17 has none of them. */
    private static final Set<String> HYBRID_GROUPS =
            Set.of("X25519MLKEM768", "SecP256r1MLKEM768", "SecP384r1MLKEM1024");

    private static final String KNOWN_URLS = "verify_cert_and_check_known_urls";

    private final Port port;

    /** The kinds of port differ in the keys that apply. */
    public enum Port {
        /** The port for plain NATS. */
        CLIENTS,
        /** For routes or gateways. Both sides always present a certificate, and TLS begins at the first byte. */
        SERVERS,
        OTHER
    }

    public TlsType(Port port) {
        super("a block in { }");
        this.port = port;
    }

    @Override
    public TlsSettings read(ConfigValue value, List<Fault> faults) {
        BlockReader block = new BlockReader(value, faults);
        takeInapplicableKeys(block);
        List<Files> certificates = certificates(block, faults);
        Set<String> pins = pins(block, faults);
        ClientCertificate demanded = clientCertificate(block, pins);
        boolean isMutual = port == Port.SERVERS;
        Long rateLimit = block.take("connection_rate_limit", ValueTypes.NUMBER);
        TlsSettings settings = new TlsSettings(
                certificates,
                block.takeTextOr("ca_file", ""),
                isMutual && !certificates.isEmpty() ? ClientCertificate.REQUIRED : demanded,
                minVersion(block),
                cipherSuites(block, faults),
                curves(block, faults),
                pins,
                seconds(block, "timeout", Duration.ofMillis(TlsSettings.OFF.timeoutMillis()))
                        .toMillis(),
                firstMillis(block),
                false,
                rateLimit == null ? 0 : Math.max(0, rateLimit),
                OcspPeerBlock.takeFrom(block, faults),
                isMutual
                        ? new PeerNames(
                                demanded == ClientCertificate.IS_LOGIN, block.takeFlag(KNOWN_URLS), "", List.of())
                        : PeerNames.ANY,
                isMutual && block.takeFlag("insecure"));
        if (settings.skipsVerification()) {
            block.warn(
                    value,
                    "insecure: a dialled route or gateway is not verified, so an impostor gets its login and all accounts; remove it, and set ca_file. The nodes of one cluster always verify each other");
        }
        if (settings.ocspPeer().isOn() && !settings.requiresCertificate()) {
            block.fault("ocsp_peer: needs the certificates of clients; add verify: true");
        }
        finish(block);
        boolean asksForTls = demanded != ClientCertificate.NONE
                || !settings.authorityFile().isEmpty()
                || !pins.isEmpty()
                || settings.peerNames().areChecked()
                || settings.firstMillis() > 0;
        if (!settings.isOn() && asksForTls && faults.stream().allMatch(Fault::isWarning)) {
            block.fault("cert_file and key_file are missing; name the certificate of this server and its key");
        }
        return settings;
    }

    private void takeInapplicableKeys(BlockReader block) {
        if (port != Port.CLIENTS) {
            block.ignore("connection_rate_limit", "as in nats-server, it applies only to the port for plain NATS");
        }
        if (port == Port.SERVERS) {
            block.ignore("ocsp_peer", "as in nats-server, the setting ocsp decides whether servers check each other");
            block.ignore("handshake_first first immediate", "TLS always begins at the first byte");
        } else {
            refuse(block, KNOWN_URLS, "remove it: it is for the ports of routes and gateways");
            block.ignore("insecure", "it is for connections that a server dials");
        }
    }

    /** With pinned certificates, a client without a certificate is refused even if it is optional. */
    private static ClientCertificate clientCertificate(BlockReader block, Set<String> pins) {
        String verify = block.takeTextOr("verify", "false");
        boolean maps = block.takeFlag("verify_and_map");
        if (verify.equalsIgnoreCase("optional") && !maps) {
            return pins.isEmpty() ? ClientCertificate.OPTIONAL : ClientCertificate.REQUIRED;
        }
        try {
            ClientCertificate unmapped =
                    ValueTypes.BOOL.parse(verify) ? ClientCertificate.REQUIRED : ClientCertificate.NONE;
            return maps ? ClientCertificate.IS_LOGIN : unmapped;
        } catch (InvalidValueException e) {
            block.fault("verify: must be true or false, or optional without verify_and_map");
            return ClientCertificate.REQUIRED;
        }
    }

    /**
     * Reads the rest of a block for connections that this node dials.
     *
     * @param path of the block, for errors about the files
     */
    public static OutboundTlsSettings readOutbound(BlockReader block, String path, List<Fault> faults) {
        List<Files> certificates = certificates(block, faults);
        Files own = certificates.isEmpty() ? new Files("", "") : certificates.get(0);
        OutboundTlsSettings settings = new OutboundTlsSettings(
                new Named(path + ".cert_file", own.certificate()),
                new Named(path + ".key_file", own.key()),
                new Named(path + ".ca_file", block.takeTextOr("ca_file", "")),
                block.takeFlag("insecure"),
                minVersion(block),
                cipherSuites(block, faults),
                pins(block, faults),
                certificates.stream().skip(1).toList());
        block.take("verify"); // only insecure turns verification off, in nats-server too
        block.ignore(
                "verify_and_map connection_rate_limit " + KNOWN_URLS, "it is for connections that a server accepts");
        block.ignore("curve_preferences", "a node offers the curves of Java when it dials");
        finish(block);
        return settings;
    }

    private static void finish(BlockReader block) {
        block.ignore("allow_insecure_cipher_suites", "cipher_suites may name every suite that Java enables");
        for (String key : List.of("cert_store", "ca_certs_match")) {
            refuse(
                    block,
                    key,
                    "export the certificates from the store of Windows, and set cert_file, key_file and ca_file");
        }
        block.ignore("cert_match cert_match_by cert_match_skip_invalid", "it is for cert_store");
        block.finish();
    }

    private static List<Files> certificates(BlockReader block, List<Fault> faults) {
        List<Files> found = new ArrayList<>();
        addCertificate(block, found);
        ConfigValue more = block.take("certs certificates");
        if (more instanceof Listing list) {
            for (ConfigValue element : list.elements()) {
                BlockReader inner = new BlockReader(element, faults);
                addCertificate(inner, found);
                inner.finish();
            }
        } else if (more != null) {
            block.fault(more, "certs: must be a list in [ ], not " + more.describe());
        }
        return List.copyOf(found);
    }

    private static void addCertificate(BlockReader block, List<Files> found) {
        String certificate = block.takeTextOr("cert_file", "");
        String key = block.takeTextOr("key_file", "");
        if (certificate.isEmpty() != key.isEmpty()) {
            block.fault("cert_file and key_file must be set together");
        } else if (!certificate.isEmpty()) {
            found.add(new Files(certificate, key));
        }
    }

    private static String minVersion(BlockReader block) {
        String text = block.takeTextOr("min_version minimum_version", "1.2");
        String version = text.toUpperCase(Locale.ROOT).replaceFirst("^TLS ?V?", "");
        if (!version.equals("1.2") && !version.equals("1.3")) {
            block.fault("min_version: must be \"1.2\" or \"1.3\"");
        }
        return "TLSv" + version;
    }

    private static List<String> texts(String key, @Nullable ConfigValue value, List<Fault> faults) {
        List<String> texts = new ArrayList<>();
        if (value == null) {
            return texts;
        }
        for (ConfigValue element : value.asList()) {
            String text = element.text();
            if (text == null) {
                faults.add(new Fault(element.location(), key + ": must be text, not " + element.describe()));
            } else {
                texts.add(text);
            }
        }
        return List.copyOf(texts);
    }

    /** Older versions of nats-server name the suites with ChaCha20 without their hash. */
    private static List<String> cipherSuites(BlockReader block, List<Fault> faults) {
        return texts("cipher_suites", block.take("cipher_suites ciphers"), faults).stream()
                .map(suite -> suite.endsWith("_POLY1305") ? suite + "_SHA256" : suite)
                .toList();
    }

    private static List<String> curves(BlockReader block, List<Fault> faults) {
        List<String> names = texts("curve_preferences", block.take("curve_preferences"), faults);
        List<String> curves =
                names.stream().filter(CURVES::containsKey).map(CURVES::get).toList();
        boolean areKnown = names.stream().allMatch(name -> CURVES.containsKey(name) || HYBRID_GROUPS.contains(name));
        if (!areKnown || (curves.isEmpty() && !names.isEmpty())) {
            block.fault("curve_preferences: must be some of " + new TreeSet<>(CURVES.keySet()));
        }
        return curves;
    }

    private static Set<String> pins(BlockReader block, List<Fault> faults) {
        Set<String> pins = new TreeSet<>();
        for (String text : texts("pinned_certs", block.take("pinned_certs"), faults)) {
            String pin = text.toLowerCase(Locale.ROOT);
            if (!pin.matches("[0-9a-f]{64}")) {
                block.fault("pinned_certs: must be SHA-256 sums of public keys, 64 hexadecimal digits each");
            }
            pins.add(pin);
        }
        return pins;
    }

    /** True, "auto", or how long to wait for a client that begins with the handshake. */
    public static long firstMillis(BlockReader block) {
        String text = block.takeTextOr("handshake_first first immediate", "false");
        switch (text.toLowerCase(Locale.ROOT)) {
            case "false", "no", "off" -> {
                return 0;
            }
            case "true", "yes", "on" -> {
                return TlsSettings.ALWAYS;
            }
            case "auto", "auto_fallback" -> {
                return AUTO_MILLIS;
            }
            default -> {
                try {
                    return Math.max(1, ValueTypes.TIME.parse(text).toMillis());
                } catch (InvalidValueException e) {
                    block.fault("handshake_first: must be true, false, auto, or a duration like 300ms");
                    return 0;
                }
            }
        }
    }

    @Override
    public String show(TlsSettings value) {
        if (!value.isOn()) {
            return "";
        }
        List<String> parts = new ArrayList<>();
        parts.add("certs: " + showCertificates(value.certificates()));
        if (value.skipsVerification()) {
            parts.add("insecure: true");
        }
        if (!value.authorityFile().isEmpty()) {
            parts.add("ca_file: " + ValueTypes.TEXT.show(value.authorityFile()));
        }
        if (value.requiresCertificate()) {
            parts.add(value.mapsCertificates() ? "verify_and_map: true" : "verify: true");
        } else if (value.clientCertificate() == ClientCertificate.OPTIONAL) {
            parts.add("verify: optional");
        }
        parts.addAll(show(value.peerNames()));
        parts.add("min_version: \"" + value.minVersion().replace("TLSv", "") + '"');
        if (!value.cipherSuites().isEmpty()) {
            parts.add("cipher_suites: " + value.cipherSuites());
        }
        if (!value.curves().isEmpty()) {
            parts.add("curve_preferences: "
                    + CURVES.entrySet().stream()
                            .filter(curve -> value.curves().contains(curve.getValue()))
                            .map(Map.Entry::getKey)
                            .sorted()
                            .toList());
        }
        if (!value.pinnedKeys().isEmpty()) {
            parts.add("pinned_certs: " + value.pinnedKeys());
        }
        if (value.ocspPeer().isOn()) {
            parts.add("ocsp_peer: " + OcspPeerBlock.show(value.ocspPeer()));
        }
        if (value.firstMillis() > 0) {
            parts.add("handshake_first: "
                    + (value.firstMillis() == TlsSettings.ALWAYS ? "true" : "\"" + value.firstMillis() + "ms\""));
        }
        if (value.connectionsPerSecondMax() > 0) {
            parts.add("connection_rate_limit: " + value.connectionsPerSecondMax());
        }
        parts.add("timeout: \"" + GoDuration.print(Duration.ofMillis(value.timeoutMillis())) + '"');
        return "{ " + String.join(", ", parts) + " }";
    }

    /** The keys that turn these checks on. */
    public static List<String> show(PeerNames names) {
        List<String> parts = new ArrayList<>();
        if (names.mapsUser()) {
            parts.add("verify_and_map: true");
        }
        if (names.checksHosts()) {
            parts.add(KNOWN_URLS + ": true");
        }
        return parts;
    }

    /** Empty for none. */
    public static String showCertificates(List<Files> certificates) {
        return certificates.isEmpty()
                ? ""
                : certificates.stream()
                        .map(files -> new Shown()
                                .text("cert_file", files.certificate())
                                .text("key_file", files.key()))
                        .toList()
                        .toString();
    }
}
