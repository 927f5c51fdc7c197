package io.stanchion.gateway.external;

import io.stanchion.gateway.security.tls.CertificateSelector;
import io.stanchion.gateway.security.tls.CertifiedKey;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.gateway.security.tls.TrustedAuthorities;
import io.stanchion.gateway.service.RateLimitedLog;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS to the external NATS server, from PEM files. Verifies the server's host name, which neither Java nor the NATS client does by default.
 */
final class ClientTls {
    private static final Logger log = LoggerFactory.getLogger(ClientTls.class);
    private static final RateLimitedLog UNUSABLE = new RateLimitedLog(log::warn);

    private ClientTls() {}

    /**
     * A context that reads the files again for each connection, so that a reconnect uses renewed certificates. While the files are unusable,
     * it keeps the previous ones.
     *
     * @throws IOException with one line that names the setting
     */
    static SSLContext contextOf(ExternalNatsConfig.Tls tls) throws IOException {
        if (tls.skipsVerification()) {
            log.warn("STREAM: the certificate of the NATS server is not verified (streaming.tls.skip_verify)");
        }
        AtomicReference<SSLContext> latest = new AtomicReference<>(load(tls));
        return new NameCheckingContext(
                Objects.requireNonNull(latest.get()), () -> reload(tls, latest), tls.serverName());
    }

    private static SSLSocketFactory reload(ExternalNatsConfig.Tls tls, AtomicReference<SSLContext> latest) {
        try {
            latest.set(load(tls));
        } catch (IOException e) {
            UNUSABLE.write(
                    "changed certificate files are not used, and the previous ones stay in force: {}",
                    String.valueOf(e.getMessage()));
        }
        return Objects.requireNonNull(latest.get()).getSocketFactory();
    }

    private static SSLContext load(ExternalNatsConfig.Tls tls) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys(tls), trust(tls), new SecureRandom());
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("streaming.tls: " + TlsErrors.of(e), e);
        }
    }

    private static KeyManager @Nullable [] keys(ExternalNatsConfig.Tls tls) throws IOException {
        if (tls.certificateFile().isEmpty()) {
            return null;
        }
        CertifiedKey own = CertifiedKey.read(
                new Named("streaming.tls.client_cert", tls.certificateFile()),
                new Named("streaming.tls.client_key", tls.keyFile()));
        return new KeyManager[] {new CertificateSelector(List.of(own))};
    }

    private static TrustManager @Nullable [] trust(ExternalNatsConfig.Tls tls) throws IOException {
        if (tls.skipsVerification()) {
            return new TrustManager[] {new TrustAllManager()};
        } else if (tls.authorityFile().isEmpty()) {
            return null; // the JVM's default trust store
        }
        return new TrustManager[] {TrustedAuthorities.read("streaming.tls.client_ca", tls.authorityFile())};
    }

    /** Accepts every certificate and every host name, as {@code skip_verify} requests. */
    private static final class TrustAllManager extends X509ExtendedTrustManager {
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
