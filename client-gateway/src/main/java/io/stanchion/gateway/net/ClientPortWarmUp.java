package io.stanchion.gateway.net;

import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.tls.CertificateChainVerifier;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.thread.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the classes behind the client port before the port opens. Otherwise the first client of a process would wait for them, and client
 * libraries time out on a server that is silent for two seconds.
 *
 * <p>A list of classes would soon be incomplete. So a client talks to a private server, over the loopback interface, with the operations
 * that every client uses. If clients connect with TLS, so does this one: a first handshake takes most of a second of CPU time.
 */
public final class ClientPortWarmUp {
    private static final Logger log = LoggerFactory.getLogger(ClientPortWarmUp.class);
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final String ANY_KEY_EXCHANGE = "UNKNOWN";
    private static final String CONVERSATION = """
            CONNECT {"verbose":false,"pedantic":false,"protocol":1,"headers":true,"no_responders":true,"name":"","lang":"","version":""}
            PING
            SUB warm.up.* 1
            SUB warm.up.* group 2
            UNSUB 2 1
            PUB warm.up.a warm.up.reply 0

            HPUB warm.up.a 12 12
            NATS/1.0


            PUB nobody warm.up.b 0

            UNSUB 1
            PING
            """.replace("\n", "\r\n");

    private ClientPortWarmUp() {}

    /** Loads the native library behind all sockets of clients. */
    public static void loadSockets() {
        var unused = NettySocketTransport.best();
    }

    /**
     * Begins on a thread of its own. The result completes when all is done, whether it has succeeded or not.
     *
     * @param tls of the client port
     */
    public static CompletableFuture<Void> begin(TlsSettings tls) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Threads.startDaemon("nats-warm-up", () -> {
            try {
                int lines = runSession(tls).size();
                log.debug("warm-up: {} lines from the server", lines);
            } catch (IOException | RuntimeException e) {
                log.debug("no warm-up; the first client may have to wait", e);
            } finally {
                done.complete(null);
            }
        });
        return done;
    }

    /** Returns all lines that the server has sent. */
    static List<String> runSession(TlsSettings tls) throws IOException {
        InetAddress here = InetAddress.getLoopbackAddress();
        GatewayConfig config = GatewayConfig.builder()
                .address(here.getHostAddress(), 0)
                .threads(1)
                .ocsp(new OcspSettings(OcspSettings.Stapling.OFF, OcspSettings.Cache.DEFAULTS, null))
                .tls(tls.isOn() ? withItself(tls) : tls)
                .build();
        try (NatsServer server = NatsServer.build(config, new Accounts(), () -> false, () -> true)) {
            server.listen();
            ServerTls own = server.tls();
            Socket socket = new Socket(here, server.port());
            return runSession(own == null ? socket : own.connect(socket));
        }
    }

    /**
     * Client and server present the same certificate, and trust no other one. A side that would refuse the certificate does not ask for it,
     * because the server would log the failed handshake as a client error.
     */
    private static TlsSettings withItself(TlsSettings tls) throws IOException {
        TlsSettings.Files own = tls.certificates().get(0);
        CertificateChainVerifier trust = CertificateChainVerifier.read("tls.cert_file", own.certificate());
        X509Certificate[] chain = trust.getAcceptedIssuers();
        try {
            trust.checkServerTrusted(chain, ANY_KEY_EXCHANGE);
        } catch (CertificateException e) {
            log.debug("warm-up without TLS", e);
            return TlsSettings.OFF;
        }
        return new TlsSettings(
                List.of(own),
                own.certificate(),
                acceptsClient(trust, chain) ? tls.clientCertificate() : TlsSettings.ClientCertificate.NONE,
                tls.minVersion(),
                tls.cipherSuites(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                TlsSettings.ALWAYS,
                false,
                0,
                OcspPeerSettings.OFF);
    }

    /** The extended key usage of many certificates is for servers only. */
    private static boolean acceptsClient(CertificateChainVerifier trust, X509Certificate[] chain) {
        try {
            trust.checkClientTrusted(chain, ANY_KEY_EXCHANGE);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private static List<String> runSession(Socket connected) throws IOException {
        try (Socket client = connected) {
            client.setSoTimeout(TIMEOUT_MILLIS);
            client.getOutputStream().write(CONVERSATION.getBytes(StandardCharsets.US_ASCII));
            client.shutdownOutput();
            BufferedReader answers =
                    new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
            return answers.lines().toList(); // the server closes when it has answered everything
        }
    }
}
