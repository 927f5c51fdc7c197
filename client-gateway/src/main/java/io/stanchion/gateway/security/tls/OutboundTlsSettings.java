package io.stanchion.gateway.security.tls;

import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS to another server, from PEM files.
 *
 * @param certificate the certificate that this node presents; its file is empty for none
 * @param authority signs the certificate of the server; its file is empty for the trust store of the JVM
 * @param skipsVerification accepts any certificate of the server
 * @param minVersion this and the following are as in {@link TlsSettings}, and apply to links only
 * @param alternatives further certificates, for a server that does not accept the authority of the first
 */
public record OutboundTlsSettings(
        Named certificate,
        Named key,
        Named authority,
        boolean skipsVerification,
        String minVersion,
        List<String> cipherSuites,
        Set<String> pinnedKeys,
        List<TlsSettings.Files> alternatives) {
    public OutboundTlsSettings(Named certificate, Named key, Named authority, boolean skipsVerification) {
        this(
                certificate,
                key,
                authority,
                skipsVerification,
                TlsSettings.OFF.minVersion(),
                List.of(),
                Set.of(),
                List.of());
    }

    /** As in nats-server, the pinned certificates of a port for links also apply to the servers that its block dials. */
    public OutboundTlsSettings orPinsOf(TlsSettings port) {
        return new OutboundTlsSettings(
                certificate,
                key,
                authority,
                skipsVerification,
                minVersion,
                cipherSuites,
                pinnedKeys.isEmpty() ? port.pinnedKeys() : pinnedKeys,
                alternatives);
    }

    /**
     * Reads the files, and returns a factory of engines for a host and a port.
     *
     * @throws IOException with one line that names the setting
     */
    public BiFunction<String, Integer, SSLEngine> newEngines() throws IOException {
        SSLContext context = newContext();
        String block = certificate.setting().replace(".cert_file", "");
        SSLParameters parameters = ServerTls.newParameters(minVersion, cipherSuites, block, context);
        return (host, port) -> {
            SSLEngine engine = context.createSSLEngine(host, port);
            engine.setUseClientMode(true);
            engine.setSSLParameters(parameters);
            return engine;
        };
    }

    /**
     * Reads the files. The context verifies host names only if its user asks for that, as Java's HTTPS clients do.
     *
     * @throws IOException with one line that names the setting
     */
    public SSLContext newContext() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys(), trust(), new SecureRandom());
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(certificate.setting() + ": " + TlsErrors.of(e), e);
        }
    }

    /**
     * Reads the earliest expiry of a certificate or of an issuer in its file. Empty without a certificate.
     *
     * @throws IOException with one line that names the setting
     */
    public Optional<Instant> readExpiry() throws IOException {
        return readKeys().stream()
                .map(own -> ChainExpiry.of(own.chain(), List.of()))
                .min(Comparator.naturalOrder());
    }

    /** The files that are set. */
    public List<String> files() {
        return Stream.concat(
                        certificates().stream().flatMap(pair -> Stream.of(pair.certificate(), pair.key())),
                        Stream.of(authority.file()))
                .filter(file -> !file.isEmpty())
                .toList();
    }

    public List<TlsSettings.Files> certificates() {
        return certificate.file().isEmpty()
                ? List.of()
                : Stream.concat(Stream.of(new TlsSettings.Files(certificate.file(), key.file())), alternatives.stream())
                        .toList();
    }

    private List<CertifiedKey> readKeys() throws IOException {
        List<CertifiedKey> keys = new ArrayList<>();
        for (TlsSettings.Files pair : certificates()) {
            keys.add(CertifiedKey.read(
                    new Named(certificate.setting(), pair.certificate()), new Named(key.setting(), pair.key())));
        }
        return keys;
    }

    private KeyManager @Nullable [] keys() throws IOException {
        return certificate.file().isEmpty() ? null : new KeyManager[] {new CertificateSelector(readKeys())};
    }

    private TrustManager @Nullable [] trust() throws IOException {
        if (skipsVerification) {
            return new TrustManager[] {new TrustAllManager()};
        }
        return authority.file().isEmpty()
                ? null
                : new TrustManager[] {CertificateChainVerifier.read(authority.setting(), authority.file())};
    }

    /** Accepts every certificate. */
    static final class TrustAllManager extends X509ExtendedTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
