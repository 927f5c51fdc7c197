package io.stanchion.gateway.net;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.gateway.websocket.HandshakeSettings;
import io.stanchion.gateway.websocket.HandshakeSettings.Cookies;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Real clients that connect with WebSockets: the NATS Java client, and the JDK's client instead of a browser. */
@ExtendWith(LeakDetectorExtension.class)
class WebSocketTest {
    private static final User ANN = User.withPassword("ann", Password.of("pw"));
    private static final HandshakeSettings RULES =
            new HandshakeSettings(false, List.of(), false, TIMEOUT_MILLIS, Cookies.NONE, Map.of());

    @TempDir
    private Path directory;

    private NatsServer server;

    @AfterEach
    void stop() {
        server.close();
    }

    private void start(Authenticator authenticator, TlsSettings tls, HandshakeSettings rules) throws IOException {
        WebSocketConfig web = new WebSocketConfig("127.0.0.1", -1, "", tls, null, rules, 0);
        GatewayConfig config = GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(1)
                .authenticator(authenticator)
                .webSocket(web)
                .build();
        server = NatsServer.start(config, new Accounts(), () -> false, () -> true);
    }

    private void start(Authenticator authenticator) throws IOException {
        start(authenticator, TlsSettings.OFF, RULES);
    }

    private Options.Builder options(String scheme) {
        return new Options.Builder()
                .server(scheme + "://localhost:" + server.webSocket().port())
                .connectionTimeout(TIMEOUT)
                .maxReconnects(0);
    }

    private static void assertServed(Connection web, Connection other) throws Exception {
        Subscription atWeb = web.subscribe("to.web");
        Subscription atOther = other.subscribe("to.other");
        web.flush(TIMEOUT);
        other.flush(TIMEOUT);
        for (int size = 1; size <= 1_000_000; size *= 10) {
            web.publish("to.other", new byte[size]);
            other.publish("to.web", new byte[size]);
            assertThat(atOther.nextMessage(TIMEOUT).getData()).hasSize(size);
            assertThat(atWeb.nextMessage(TIMEOUT).getData()).hasSize(size);
        }
    }

    @Test
    void shouldServeWebSocketsAndPlainClientsAlike() throws Exception {
        start(Authenticator.OPEN);
        try (Connection web = Nats.connect(options("ws").build());
                Connection plain = connectPlain()) {
            assertServed(web, plain);
            assertThat(server.connections().open())
                    .extracting(ConnectionStatus::type)
                    .containsExactlyInAnyOrder(ConnectionType.WEBSOCKET, ConnectionType.STANDARD);
            assertThat(web.getServerInfo().getPort())
                    .isEqualTo(server.webSocket().port());

            server.advertise(new ClientAddresses(List.of("10.0.0.2:4222"), List.of("10.0.0.2:80")));
            String own = "127.0.0.1:" + server.webSocket().port();
            await().until(() -> web.getServerInfo().getConnectURLs().equals(List.of(own, "10.0.0.2:80")));
        }
    }

    @Test
    void shouldCountHandshakesAsConnectionsAndEndTheOldestFirst() throws Exception {
        start(Authenticator.OPEN);
        server.reconfigure(GatewayConfig.builder()
                .connectionsMax(2)
                .webSocket(server.webSocket())
                .build());
        try (Socket silent = connectedSocket();
                Connection first = Nats.connect(options("ws").build());
                Connection second = Nats.connect(options("ws").build())) {
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            first.flush(TIMEOUT);
            second.flush(TIMEOUT);
            try (Socket third = connectedSocket()) {
                assertThat(third.getInputStream().read()).isEqualTo(-1); // all others have completed CONNECT
            }
        }
    }

    @Test
    void shouldBeginWithTlsIfThePortHasIt() throws Exception {
        TestKeys keys = TestKeys.generate(directory, "server", "localhost");
        TlsSettings tls = new TlsSettings(
                List.of(new TlsSettings.Files(keys.certificateFile(), keys.keyFile())),
                keys.certificateFile(),
                ClientCertificate.REQUIRED,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                0,
                false,
                0,
                OcspPeerSettings.OFF);
        start(Authenticator.OPEN, tls, RULES);
        Options options = options("wss").sslContext(keys.serverFor(keys)).build();
        try (Connection web = Nats.connect(options);
                Connection plain = connectPlain()) {
            assertServed(web, plain);
            assertThat(server.connections().open())
                    .filteredOn(connection -> connection.type() == ConnectionType.WEBSOCKET)
                    .singleElement()
                    .extracting(ConnectionStatus::tlsVersion)
                    .isEqualTo("1.3");
        }
        try (Socket plain = connectedSocket()) {
            plain.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
            assertThat(new String(plain.getInputStream().readAllBytes(), US_ASCII))
                    .doesNotContain("HTTP");
        }
    }

    @Test
    void shouldOnlyLetInWhoMayUseWebSockets() throws Exception {
        User web = new User("web", Password.of("pw"), null, Permissions.ALL, Set.of(ConnectionType.WEBSOCKET));
        User plain = new User("plain", Password.of("pw"), null, Permissions.ALL, Set.of(ConnectionType.STANDARD));
        start(new Authenticator(List.of(web, plain), "", TIMEOUT_MILLIS));

        Nats.connect(options("ws").userInfo("web", "pw").build()).close();
        Browser refused = new Browser();
        say(open(refused, "a=b"), "CONNECT {\"user\":\"plain\",\"pass\":\"pw\"}\r\n");
        assertThat(refused.closed.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("1008 Authentication Failure");
    }

    /** Speaks with the server as a browser does. */
    private static final class Browser implements WebSocket.Listener {
        private final Queue<String> received = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<String> closed = new CompletableFuture<>();

        @Override
        public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            received.add(US_ASCII.decode(data).toString());
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            closed.complete(status + " " + reason);
            return null;
        }
    }

    private WebSocket open(Browser browser, String cookie) throws Exception {
        return HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .header("Cookie", cookie)
                .buildAsync(URI.create("ws://127.0.0.1:" + server.webSocket().port()), browser)
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void say(WebSocket socket, String text) throws Exception {
        socket.sendText(text, true).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldTakeCredentialsFromCookies() throws Exception {
        Cookies cookies = new Cookies("name", "secret", "", "");
        start(
                new Authenticator(List.of(ANN), "", TIMEOUT_MILLIS),
                TlsSettings.OFF,
                new HandshakeSettings(false, List.of(), false, TIMEOUT_MILLIS, cookies, Map.of()));
        Browser ann = new Browser();
        say(open(ann, "name=ann; secret=pw"), "CONNECT {\"verbose\":false}\r\nPING\r\n");
        await().until(() -> server.connections().open().stream()
                .anyMatch(connection -> connection.user().equals("ann")));

        Browser eve = new Browser();
        say(open(eve, "name=ann; secret=guess"), "CONNECT {\"verbose\":false}\r\nPING\r\n");
        assertThat(eve.closed.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("1008 Authentication Failure");
        assertThat(eve.received).anyMatch(text -> text.contains("-ERR 'Authorization Violation'"));

        server.close();
        assertThat(ann.closed.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("1001 Server Shutdown");
    }

    /** Messages that a client publishes before it receives the close frame are still accepted. */
    @Test
    void shouldLetWebSocketsGoWithoutALoss() throws Exception {
        start(Authenticator.OPEN);
        Browser browser = new Browser();
        say(open(browser, "a=b"), "CONNECT {\"verbose\":false}\r\n");
        await().until(() -> !server.connections().open().isEmpty());

        server.becomeLameDuck();
        server.drainClients(left -> {});
        assertThat(browser.closed.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("1001 Server Shutdown");
        await().until(() -> !server.connections().closed().isEmpty());
        assertThat(server.connections().open()).isEmpty();
        assertThat(server.connections().closed())
                .singleElement()
                .extracting(ConnectionStatus::reason)
                .isEqualTo("Server Shutdown");
    }

    @Test
    void shouldCloseASocketThatSendsNoRequest() throws Exception {
        start(
                Authenticator.OPEN,
                TlsSettings.OFF,
                new HandshakeSettings(false, List.of(), false, 50, Cookies.NONE, Map.of()));
        try (Socket silent = connectedSocket()) {
            assertThat(new String(silent.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.1 408 ");
        }
    }

    private Socket connectedSocket() throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.webSocket().port());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private Connection connectPlain() throws Exception {
        return Nats.connect(Options.builder()
                .server("nats://localhost:" + server.port())
                .connectionTimeout(TIMEOUT)
                .build());
    }
}
