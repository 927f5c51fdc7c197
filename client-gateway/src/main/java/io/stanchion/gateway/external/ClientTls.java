package io.stanchion.gateway.external;

import io.stanchion.gateway.security.tls.ClientTlsFiles;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import java.io.IOException;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS to the external NATS server, from PEM files. Verifies the server's host name, which neither Java nor the NATS client does by default.
 */
final class ClientTls {
    private static final Logger log = LoggerFactory.getLogger(ClientTls.class);

    private ClientTls() {}

    /** @throws IOException with one line that names the setting */
    static SSLContext contextOf(ExternalNatsConfig.Tls tls) throws IOException {
        SSLContext context = new ClientTlsFiles(
                        new Named("streaming.tls.client_cert", tls.certificateFile()),
                        new Named("streaming.tls.client_key", tls.keyFile()),
                        new Named("streaming.tls.client_ca", tls.authorityFile()),
                        tls.skipsVerification())
                .newContext();
        if (tls.skipsVerification()) {
            log.warn("STREAM: the certificate of the NATS server is not verified (streaming.tls.skip_verify)");
            return context;
        }
        return new NameCheckingContext(context, tls.serverName());
    }
}
