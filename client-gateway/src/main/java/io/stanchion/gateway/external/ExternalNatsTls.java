package io.stanchion.gateway.external;

import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.limit.RateLimitedLogger;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS to the external NATS server, from PEM files. Verifies the server's host name, which neither Java nor the NATS client does by default.
 */
final class ExternalNatsTls {
    private static final Logger log = LoggerFactory.getLogger(ExternalNatsTls.class);
    private static final RateLimitedLogger UNUSABLE = new RateLimitedLogger(log::warn);

    private ExternalNatsTls() {}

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
        return new HostVerifyingSslContext(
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
        return new OutboundTlsSettings(
                        new Named("streaming.tls.client_cert", tls.certificateFile()),
                        new Named("streaming.tls.client_key", tls.keyFile()),
                        new Named("streaming.tls.client_ca", tls.authorityFile()),
                        tls.skipsVerification())
                .newContext();
    }
}
