package io.stanchion.gateway.net;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real clients that speak TLS with the gateway. */
class GatewayTlsTest {
    @TempDir
    private static Path directory;

    private static TestKeys own;
    private static TestKeys client;
    private static TestKeys untrusted;

    private final Accounts accounts = new Accounts();
    private NatsServer server;

    @BeforeAll
    static void generateKeys() throws Exception {
        own = TestKeys.generate(directory, "server", "localhost");
        client = TestKeys.generate(directory, "client", "shop.example");
        untrusted = TestKeys.generate(directory, "untrusted", "shop.example");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static TlsSettings settings(ClientCertificate certificate, long firstMillis, boolean plainToo)
            throws Exception {
        return new TlsSettings(
                List.of(new TlsSettings.Files(own.certificateFile(), own.keyFile())),
                client.certificateFile(),
                certificate,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                firstMillis,
                plainToo,
                0,
                OcspPeerSettings.OFF);
    }

    private void start(TlsSettings tls, Authenticator authenticator) throws Exception {
        GatewayConfig config = GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(1)
                .tls(tls)
                .authenticator(authenticator)
                .build();
        server = NatsServer.start(config, accounts, () -> false, () -> true);
    }

    private Options.Builder options(TestKeys keys) throws Exception {
        return new Options.Builder()
                .server("tls://localhost:" + server.port())
                .sslContext(keys.serverFor(own)) // the same parts, for the other side
                .maxReconnects(0)
                .connectionTimeout(TIMEOUT);
    }

    private static void assertServed(Options.Builder options) throws Exception {
        try (Connection nats = Nats.connect(options.build())) {
            var answers = nats.subscribe("a");
            nats.publish("a", "x".repeat(100_000).getBytes(StandardCharsets.US_ASCII));
            assertThat(answers.nextMessage(TIMEOUT).getData()).hasSize(100_000);
        }
    }

    /** The only connection so far, once it is closed. */
    private ConnectionStatus closed() {
        await().until(() -> !server.connections().closed().isEmpty());
        return server.connections().closed().get(0);
    }

    @Test
    void shouldServeClientsWithTls() throws Exception {
        start(settings(ClientCertificate.NONE, 0, false), Authenticator.OPEN);

        assertServed(options(client));
        ConnectionStatus status = closed();
        assertThat(status.tlsVersion()).isEqualTo("1.3");
        assertThat(status.tlsCipherSuite()).startsWith("TLS_");
    }

    @Test
    void shouldKeepItsCertificateIfAReloadHasTheWrongKey() throws Exception {
        start(settings(ClientCertificate.NONE, 0, false), Authenticator.OPEN);
        TlsSettings mismatched = new TlsSettings(
                List.of(new TlsSettings.Files(own.certificateFile(), untrusted.keyFile())),
                "",
                ClientCertificate.NONE,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                0,
                false,
                0,
                OcspPeerSettings.OFF);

        assertThatThrownBy(() -> server.reconfigure(
                        GatewayConfig.builder().tls(mismatched).build()))
                .hasMessageContaining("is not the key of the certificate");
        assertServed(options(client));
    }

    @Test
    void shouldBeginWithTlsIfConfigured() throws Exception {
        start(settings(ClientCertificate.NONE, TlsSettings.ALWAYS, false), Authenticator.OPEN);

        assertServed(options(client).tlsFirst());
    }

    @Test
    void shouldLetClientsChoose() throws Exception {
        // INFO must not overtake the handshake of a slow client.
        start(settings(ClientCertificate.NONE, TIMEOUT_MILLIS, true), Authenticator.OPEN);
        assertServed(options(client).tlsFirst());
        server.close();

        start(settings(ClientCertificate.NONE, 300, true), Authenticator.OPEN);
        assertServed(options(client));
        assertServed(new Options.Builder()
                .server("nats://localhost:" + server.port())
                .connectionTimeout(TIMEOUT));
    }

    @Test
    void shouldRefuseClientsWithoutTls() throws Exception {
        start(settings(ClientCertificate.NONE, 0, false), Authenticator.OPEN);

        try (RawClient plain = new RawClient(server.port())) {
            assertThat(plain.info()).contains("\"tls_required\":true");
            plain.say("CONNECT {}\r\nPING\r\n");
            assertThat(plain.readLine()).isNull();
        }
    }

    @Test
    void shouldRefuseClientsWithoutTheRightCertificate() throws Exception {
        start(settings(ClientCertificate.REQUIRED, 0, false), Authenticator.OPEN);

        // Without jnats, which reports a refusal only when its connection timeout has expired.
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            assertThatThrownBy(() -> readToEnd(connect(plain, untrusted))).isInstanceOf(IOException.class);
        }
        assertThat(closed().reason()).isEqualTo("TLS Handshake Failure");
        assertServed(options(client));
    }

    @Test
    void shouldOnlyLogWhyACertificateIsRefusedAfterTheHandshake() throws Exception {
        TlsSettings pinned = new TlsSettings(
                List.of(new TlsSettings.Files(own.certificateFile(), own.keyFile())),
                client.certificateFile(),
                ClientCertificate.REQUIRED,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of("the sum of another key"),
                TIMEOUT_MILLIS,
                0,
                false,
                0,
                OcspPeerSettings.OFF);
        start(pinned, Authenticator.OPEN);
        StringWriter logged = new StringWriter();
        Appender appender = WriterAppender.createAppender(null, null, logged, "refusals", false, true);
        Logger root = (Logger) LogManager.getRootLogger();
        appender.start();
        root.addAppender(appender);

        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            assertThat(readToEnd(secure(plain, client)))
                    .isEqualTo("-ERR 'TLS handshake error: the certificate is not accepted'\r\n");
        } finally {
            root.removeAppender(appender);
            appender.stop();
        }
        assertThat(logged.toString()).contains("TLS handshake error: the certificate is not among tls.pinned_certs");
    }

    @Test
    void shouldKnowAUserByTheCertificate() throws Exception {
        User shop = new User("shop.example", null, null, Permissions.ALL, Set.of());
        start(settings(ClientCertificate.IS_LOGIN, 0, false), new Authenticator(List.of(shop), "", TIMEOUT_MILLIS));

        assertServed(options(client));
        assertThat(closed().user()).isEqualTo("shop.example");
    }

    @Test
    void shouldRefuseACertificateThatNamesNoUser() throws Exception {
        User other = new User("other.example", null, null, Permissions.ALL, Set.of());
        start(settings(ClientCertificate.IS_LOGIN, 0, false), new Authenticator(List.of(other), "", TIMEOUT_MILLIS));

        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            assertThat(readToEnd(connect(plain, client))).isEqualTo("-ERR 'Authorization Violation'\r\n");
        }
    }

    /** Python clients wait for the server's close_notify before they close the socket. */
    @Test
    void shouldEndTlsWhenTheClientHasEndedIt() throws Exception {
        start(settings(ClientCertificate.NONE, 0, false), Authenticator.OPEN);

        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            Socket secured = login(plain);
            secured.shutdownOutput();
            assertThat(plain.isOutputShutdown()).isFalse();
            assertThat(readToEnd(secured)).isEmpty();
        }
    }

    /** @return the secured socket, after the first PONG */
    private Socket login(Socket plain) throws Exception {
        Socket secured = connect(plain, client);
        assertThat(new String(secured.getInputStream().readNBytes(6), StandardCharsets.US_ASCII))
                .isEqualTo("PONG\r\n");
        return secured;
    }

    /** Starts TLS with these keys, and sends CONNECT and PING. */
    private Socket connect(Socket plain, TestKeys keys) throws Exception {
        Socket secured = secure(plain, keys);
        secured.getOutputStream().write("CONNECT {\"verbose\":false}\r\nPING\r\n".getBytes(StandardCharsets.US_ASCII));
        return secured;
    }

    private Socket secure(Socket plain, TestKeys keys) throws Exception {
        plain.setSoTimeout(TIMEOUT_MILLIS);
        while (plain.getInputStream().read() != '\n') {
            // INFO
        }
        return keys.serverFor(own).getSocketFactory().createSocket(plain, "localhost", server.port(), false);
    }

    /** Skips the server's PING, which comes two seconds after CONNECT. */
    private static String readToEnd(Socket secured) throws IOException {
        return new String(secured.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).replace("PING\r\n", "");
    }

    /** During a graceful shutdown, everything that a client publishes before it disconnects is still accepted. */
    @Test
    void shouldReadWhatAClientPublishesBeforeItNoticesThatItIsLetGo() throws Exception {
        start(settings(ClientCertificate.NONE, 0, false), Authenticator.OPEN);
        List<String> received = new CopyOnWriteArrayList<>();
        accounts.global()
                .router()
                .subscribe(
                        Subject.of("late"),
                        null,
                        SubscriptionScope.CLUSTER,
                        message -> received.add(message.subject().toString()));

        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            Socket secured = login(plain);

            server.drainClients(left -> {});
            assertThat(readToEnd(secured)).isEmpty(); // a proper end, not a reset
            secured.getOutputStream().write("PUB late 1\r\nx\r\n".getBytes(StandardCharsets.US_ASCII));
            await().until(() -> received.size() == 1);
        }
    }
}
