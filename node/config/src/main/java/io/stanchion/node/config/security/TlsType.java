package io.stanchion.node.config.security;

import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.gateway.security.tls.TlsSettings.Files;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.FeaturePredicate;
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
import java.util.stream.Collectors;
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

    private final boolean alwaysVerifies;

    public TlsType() {
        this(false);
    }

    /** @param alwaysVerifies whether the port demands a certificate even without {@code verify} */
    public TlsType(boolean alwaysVerifies) {
        super("a block in { }");
        this.alwaysVerifies = alwaysVerifies;
    }

    @Override
    protected TlsSettings read(ConfigValue value, List<Fault> faults) {
        BlockReader block = new BlockReader(value, faults);
        List<Files> certificates = certificates(block, faults);
        boolean verify = block.takeFlag("verify");
        boolean map = block.takeFlag("verify_and_map");
        Duration timeout = block.take("timeout", ValueTypes.SECONDS);
        Long rateLimit = block.take("connection_rate_limit", ValueTypes.NUMBER);
        TlsSettings off = TlsSettings.OFF;
        TlsSettings settings = new TlsSettings(
                certificates,
                block.takeTextOr("ca_file", ""),
                map ? ClientCertificate.IS_LOGIN : verify ? ClientCertificate.REQUIRED : ClientCertificate.NONE,
                minVersion(block),
                cipherSuites(block, faults),
                curves(block, faults),
                pins(block, faults),
                timeout == null ? off.timeoutMillis() : timeout.toMillis(),
                firstMillis(block),
                false,
                rateLimit == null ? 0 : Math.max(0, rateLimit),
                OcspPeerBlock.takeFrom(block, faults));
        if (settings.ocspPeer().isOn() && !verify && !map && !alwaysVerifies) {
            block.fault("ocsp_peer: needs the certificates of clients; add verify: true");
        }
        readUnsupportedKeys(block);
        block.finish();
        boolean asksForTls = settings.clientCertificate() != ClientCertificate.NONE
                || !settings.authorityFile().isEmpty()
                || settings.firstMillis() > 0;
        if (!settings.isOn() && asksForTls && faults.isEmpty()) {
            block.fault("cert_file and key_file are missing; name the certificate of this server and its key");
        }
        return settings;
    }

    /** Keys of nats-server that have no effect on a client port, or enable an unsupported feature. */
    private static void readUnsupportedKeys(BlockReader block) {
        block.take("insecure", ValueTypes.BOOL);
        block.take("allow_insecure_cipher_suites", ValueTypes.BOOL);
        String key = "verify_cert_and_check_known_urls";
        ConfigValue value = block.take(key);
        if (value != null && !FeaturePredicate.isOff(value)) {
            block.fault(value, key + ": is not supported; remove it");
        }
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
    private static long firstMillis(BlockReader block) {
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
        parts.add("certs: ["
                + value.certificates().stream()
                        .map(files -> "{ cert_file: " + ValueTypes.TEXT.show(files.certificate()) + ", key_file: "
                                + ValueTypes.TEXT.show(files.key()) + " }")
                        .collect(Collectors.joining(", "))
                + "]");
        if (!value.authorityFile().isEmpty()) {
            parts.add("ca_file: " + ValueTypes.TEXT.show(value.authorityFile()));
        }
        if (value.clientCertificate() != ClientCertificate.NONE) {
            parts.add(
                    (value.clientCertificate() == ClientCertificate.IS_LOGIN ? "verify_and_map" : "verify") + ": true");
        }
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
}
