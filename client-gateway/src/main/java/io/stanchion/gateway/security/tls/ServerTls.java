package io.stanchion.gateway.security.tls;

import io.stanchion.gateway.security.ocsp.CertificatePaths;
import io.stanchion.gateway.security.ocsp.JsseStapling;
import io.stanchion.gateway.security.ocsp.OcspPeerCheck;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.ocsp.OcspStaple;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.platform.Platform;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The TLS configuration of one port, loaded from files. Immutable: a reload creates a new instance for new connections. */
public final class ServerTls {
    private static final String TLS_1_3 = "TLSv1.3";
    private static final String TLS_1_2 = "TLSv1.2";
    private static final List<String> ECDSA_CURVES = List.of("secp256r1", "secp384r1", "secp521r1");

    /** How long before the expiry of a certificate the log warns. */
    public static final Duration EXPIRY_NOTICE = Duration.ofDays(30);

    private final TlsSettings settings;
    private final SSLContext context;
    private final SSLContext dialContext;
    private final SSLParameters parameters;
    private final X509Certificate certificate;
    private final Instant expiry;

    /** Null for the JVM's default trust store. */
    private final @Nullable CertificateChainVerifier authorities;

    private final Ocsp ocsp;
    private final boolean lacksStaple;

    record Ocsp(List<OcspStaple> staples, @Nullable OcspPeerCheck peerCheck) {
        boolean permits(X509Certificate own) {
            for (OcspStaple staple : staples) {
                if (staple.isFor(own)) {
                    return staple.permitsHandshakes();
                }
            }
            return true;
        }
    }

    private ServerTls(
            TlsSettings settings,
            SSLContext context,
            SSLContext dialContext,
            SSLParameters parameters,
            List<CertifiedKey> own,
            @Nullable CertificateChainVerifier authorities,
            Ocsp ocsp) {
        this.ocsp = ocsp;
        this.lacksStaple = ocsp.staples().isEmpty()
                && own.stream().anyMatch(key -> OcspSettings.Stapling.DEFAULTS.appliesTo(key.certificate()));
        this.authorities = authorities;
        this.settings = settings;
        this.context = context;
        this.dialContext = dialContext;
        this.parameters = parameters;
        this.certificate = own.stream()
                .map(CertifiedKey::certificate)
                .min(Comparator.comparing(X509Certificate::getNotAfter))
                .orElseThrow();
        this.expiry = own.stream()
                .map(key -> ChainExpiry.of(key.chain(), List.of()))
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Only reads the files, to check them. A port gets its TLS from {@link TlsLoader}, which adds OCSP.
     *
     * @param block the name of the configuration block, for error messages
     * @throws IOException with one line that names the setting
     */
    public static ServerTls load(TlsSettings settings, String block) throws IOException {
        return load(settings, block, readKeys(settings, block), new Ocsp(List.of(), null));
    }

    static List<CertifiedKey> readKeys(TlsSettings settings, String block) throws IOException {
        NativeCryptography.begin();
        List<CertifiedKey> own = new ArrayList<>();
        for (TlsSettings.Files files : settings.certificates()) {
            own.add(CertifiedKey.read(
                    new Named(block + ".cert_file", files.certificate()), new Named(block + ".key_file", files.key())));
        }
        return own;
    }

    static ServerTls load(TlsSettings settings, String block, List<CertifiedKey> own, Ocsp ocsp) throws IOException {
        String authorityFile = settings.authorityFile();
        CertificateChainVerifier authorities =
                authorityFile.isEmpty() ? null : CertificateChainVerifier.read(block + ".ca_file", authorityFile);
        HostNames.checkSni(settings, block);
        KeyManager[] keys = {new CertificateSelector(own, ocsp::permits)};
        SSLContext context;
        SSLContext dialContext;
        try {
            context = ocsp.staples().isEmpty() ? SSLContext.getInstance("TLS") : JsseStapling.newContext();
            context.init(keys, authorities == null ? null : new TrustManager[] {authorities}, null);
            dialContext = context;
            if (settings.skipsVerification()) {
                dialContext = SSLContext.getInstance("TLS");
                dialContext.init(keys, new TrustManager[] {new OutboundTlsSettings.TrustAllManager()}, null);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(block + ": " + TlsErrors.of(e), e);
        }
        SSLParameters parameters = newParameters(settings.minVersion(), settings.cipherSuites(), block, context);
        if (settings.requiresCertificate()) {
            parameters.setNeedClientAuth(true);
        } else {
            parameters.setWantClientAuth(settings.clientCertificate() == TlsSettings.ClientCertificate.OPTIONAL);
        }
        if (!settings.curves().isEmpty()) {
            parameters.setAlgorithmConstraints(groups(settings, own));
        }
        return new ServerTls(settings, context, dialContext, parameters, own, authorities, ocsp);
    }

    static SSLParameters newParameters(String minVersion, List<String> suites, String block, SSLContext context)
            throws IOException {
        SSLParameters parameters = context.getDefaultSSLParameters();
        parameters.setProtocols(minVersion.equals(TLS_1_3) ? new String[] {TLS_1_3} : new String[] {TLS_1_3, TLS_1_2});
        parameters.setCipherSuites(cipherSuites(suites, block, context));
        return parameters;
    }

    /** As in nats-server, the setting is for TLS 1.2 only, and its default has only suites with ECDHE. */
    private static String[] cipherSuites(List<String> suites, String block, SSLContext context) throws IOException {
        List<String> supported = List.of(context.getSupportedSSLParameters().getCipherSuites());
        for (String suite : suites) {
            if (!supported.contains(suite)) {
                throw new IOException(block + ".cipher_suites: this Java does not have " + suite + "; remove it");
            }
        }
        Stream<String> defaults = Stream.of(context.getDefaultSSLParameters().getCipherSuites())
                .filter(suite -> !suite.contains("_WITH_") || (suites.isEmpty() && suite.startsWith("TLS_ECDHE_")));
        return Stream.concat(defaults, suites.stream()).distinct().toArray(String[]::new);
    }

    /** The curves of the settings, and those that ECDSA certificates need: the server's own, and any certificate of a client. */
    private static KeyExchangeGroups groups(TlsSettings settings, List<CertifiedKey> own) {
        Set<String> permitted = new HashSet<>(settings.curves());
        if (settings.clientCertificate() != TlsSettings.ClientCertificate.NONE) {
            permitted.addAll(ECDSA_CURVES);
        }
        for (CertifiedKey key : own) {
            if (key.certificate().getPublicKey() instanceof ECPublicKey ecdsa) {
                permitted.add("secp" + ecdsa.getParams().getCurve().getField().getFieldSize() + "r1");
            }
        }
        return new KeyExchangeGroups(permitted);
    }

    public TlsSettings settings() {
        return settings;
    }

    /** The staples of a port; none without TLS. */
    public static List<OcspStaple> staplesOf(@Nullable ServerTls tls) {
        return tls == null ? List.of() : tls.ocsp.staples();
    }

    /** Whether stapling is off although a certificate has Must-Staple. */
    public boolean lacksStaple() {
        return lacksStaple;
    }

    /** Null if the status of the other side's certificate is not checked. */
    public @Nullable OcspPeerCheck peerCheck() {
        return ocsp.peerCheck();
    }

    /** The server certificate that expires first. */
    public X509Certificate certificate() {
        return certificate;
    }

    /** The earliest expiry of a server certificate or of an issuer in its file. */
    public Instant expiry() {
        return expiry;
    }

    /** When the next authority in {@code ca_file} expires; null if clients are not verified against that file. */
    public @Nullable Instant authorityExpiry(Instant now) {
        return authorities == null || settings.clientCertificate() == TlsSettings.ClientCertificate.NONE
                ? null
                : authorities.nextExpiry(now);
    }

    /**
     * A warning for each file with a certificate that expires within 30 days.
     *
     * @param block the name of the configuration block, for the warnings
     */
    public List<String> expiryWarnings(String block, Instant now) {
        List<String> warnings = new ArrayList<>();
        Instant soon = now.plus(EXPIRY_NOTICE);
        if (expiry.isBefore(soon)) {
            warnings.add("a certificate in " + block + ".cert_file expires at " + expiry + "; replace it");
        }
        Instant authorityEnd = authorityExpiry(now);
        if (authorityEnd != null && authorityEnd.isBefore(soon)) {
            warnings.add("an authority in " + block + ".ca_file expires at " + authorityEnd
                    + ", and its clients are refused from then on; add its new certificate");
        }
        return warnings;
    }

    /** For one connection, as the server. */
    public SSLEngine newEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** For one connection, as a client that has the certificate of this server, and trusts the same authorities. */
    public SSLEngine newClientEngine(String host, int port) {
        SSLEngine engine = dialContext.createSSLEngine(host, port);
        engine.setSSLParameters(parameters);
        engine.setUseClientMode(true);
        return engine;
    }

    /** Begins TLS as a client that has the certificate of this server, and trusts the same authorities. */
    public Socket connect(Socket connected) throws IOException {
        return context.getSocketFactory()
                .createSocket(connected, connected.getInetAddress().getHostAddress(), connected.getPort(), true);
    }

    /**
     * Decides after the handshake whether a client may connect. The chain is verified again, because a resumed session skips that, and a
     * certificate may have expired since the first handshake.
     *
     * @param chain the client's certificate chain; empty if it presented none
     * @throws CertificateException with the reason for the log
     */
    public void checkClient(X509Certificate[] chain) throws CertificateException {
        if (chain.length > 0 && authorities != null) {
            authorities.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
        }
        if (chain.length > 0) {
            settings.peerNames().check(chain[0]);
        }
        checkPinned(settings.pinnedKeys(), chain);
    }

    /** @throws CertificateException if there are pinned certificates, and the chain does not begin with one of them */
    public static void checkPinned(Set<String> pinned, X509Certificate[] chain) throws CertificateException {
        if (!pinned.isEmpty() && (chain.length == 0 || !pinned.contains(fingerprint(chain[0])))) {
            throw new CertificateException("the certificate is not among tls.pinned_certs");
        }
    }

    /** The certificate of an accepted client, its intermediate certificates, and its authority. Verifies their signatures again. */
    public List<X509Certificate> verifiedChain(List<X509Certificate> presented) throws GeneralSecurityException {
        try {
            CertificatePaths paths = authorities == null
                    ? CertificatePaths.ofDefaultAuthorities()
                    : new CertificatePaths(List.of(authorities.getAcceptedIssuers()));
            return paths.verifiedChain(presented, Instant.now());
        } catch (IOException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    private static String fingerprint(X509Certificate client) {
        return HexFormat.of()
                .formatHex(Platform.sha256().digest(client.getPublicKey().getEncoded()));
    }

    @Override
    public String toString() {
        return Objects.toString(certificate.getSubjectX500Principal());
    }
}
