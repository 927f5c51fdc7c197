package io.stanchion.gateway.net;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.connection.NatsSocketHandler;
import io.stanchion.gateway.connection.ProxyHeaderDetector;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyProtocolTest {
    private static final String HEADER = "PROXY TCP4 192.0.2.7 192.0.2.1 4711 4222\r\n";
    private static final String LOGIN = "CONNECT {\"verbose\":false,\"protocol\":1}\r\nPING\r\n";

    private NatsServer server;

    private static GatewayConfig.Builder config() {
        return GatewayConfig.builder().address("127.0.0.1", 0).threads(1).proxyProtocol(true);
    }

    private void start(GatewayConfig.Builder config) throws IOException {
        server = NatsServer.start(config.build(), new Accounts(), () -> false, () -> true);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** A line of version 1, or the hexadecimal bytes after the signature of version 2. */
    private static String header(String text) {
        return text.startsWith("PROXY")
                ? text + "\r\n"
                : "\r\n\r\n\0\r\nQUIT\n" + new String(HexFormat.of().parseHex(text.replace(" ", "")), ISO_8859_1);
    }

    private ConnectionStatus closed() {
        await().until(() -> !server.connections().closed().isEmpty());
        return server.connections().closed().get(0);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            PROXY TCP4 192.0.2.7 192.0.2.1 4711 4222,                                                192.0.2.7
            PROXY TCP6 2001:db8::7 ::1 4711 4222,                                                    2001:db8::7
            PROXY TCP6 ::ffff:192.0.2.7 ::1 4711 4222,                                               192.0.2.7
            PROXY UNKNOWN,                                                                           127.0.0.1
            2111 000c c0000207 c0000201 1267 107e,                                                   192.0.2.7
            2111 0018 c0000207 c0000201 1267 107e 03000401020304 ea00020178,                         192.0.2.7
            2121 0024 20010db8000000000000000000000007 00000000000000000000000000000001 1267 107e,   2001:db8::7
            2000 0000,                                                                               127.0.0.1
            2011 000c c0000207 c0000201 1267 107e,                                                   127.0.0.1
            """)
    void shouldTakeTheAddressFromTheHeaderAndHideThatOfTheProxy(String text, String ip) throws IOException {
        start(config());
        try (RawClient client = new RawClient(server.port())) {
            client.say(header(text) + LOGIN);

            assertThat(client.info()).doesNotContain("client_ip");
            assertThat(client.readLine()).isEqualTo("PONG");
            assertThat(client.readLine()).contains("\"client_ip\":\"" + ip + '"');
        }
        assertThat(closed().ip()).isEqualTo(ip);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PROXY TCP4 2001:db8::7 ::1 1 2",
                "PROXY TCP4 localhost 192.0.2.1 1 2",
                "PROXY TCP4 192.0.2.7 192.0.2.1 65536 2",
                "PROXY UDP4 192.0.2.7 192.0.2.1 1 2",
                "PROXY TCP4 192.0.2.7",
                "PROXY UNKNOWN\r\nPROXY TCP4 192.0.2.7 192.0.2.1 1 2",
                "2112 000c c0000207 c0000201 1267 107e",
                "2211 000c c0000207 c0000201 1267 107e",
                "2111 0004 c0000207"
            })
    void shouldServeNobodyAfterAnInvalidOrSecondHeader(String text) throws IOException {
        start(config());
        try (RawClient client = new RawClient(server.port())) {
            client.say(header(text) + LOGIN);

            assertThat(client.readUntil("PONG")).isFalse();
        }
        assertThat(closed().reason()).isEqualTo("Protocol Violation");
        assertThat(closed().ip()).isEqualTo("127.0.0.1");
    }

    @Test
    void shouldRefuseAHeaderWithoutTheSetting() throws IOException {
        start(config().proxyProtocol(false));
        try (RawClient client = new RawClient(server.port())) {
            client.say(HEADER + LOGIN);

            assertThat(client.readUntil("PONG")).isFalse();
        }
    }

    /** Has no connection, and so collects the bytes that the connection would read. */
    private EmbeddedChannel newDetector() {
        EmbeddedChannel socket = new EmbeddedChannel();
        ProxyHeaderDetector.addTo(
                socket.pipeline(),
                new NatsSocketHandler(
                        server.state(), server.clientPort(ConnectionType.STANDARD), UpgradeClientInfo.UNKNOWN));
        return socket;
    }

    @Test
    void shouldPassOnTheRestWhereverTheInputIsCut() throws IOException {
        start(config());
        for (String header : List.of("", HEADER, header("2111 000c c0000207 c0000201 1267 107e"))) {
            String input = header + "PING\r\n";
            for (int cut = 1; cut < input.length(); cut++) {
                EmbeddedChannel socket = newDetector();
                socket.writeInbound(Unpooled.copiedBuffer(input.substring(0, cut), ISO_8859_1));
                socket.writeInbound(Unpooled.copiedBuffer(input.substring(cut), ISO_8859_1));
                StringBuilder rest = new StringBuilder();
                socket.inboundMessages().forEach(bytes -> rest.append(((ByteBuf) bytes).toString(ISO_8859_1)));

                assertThat(rest).hasToString("PING\r\n");
                assertThat(socket.pipeline().toMap()).isEmpty();
                assertThat(socket.runScheduledPendingTasks())
                        .as("time to the next timeout")
                        .isEqualTo(-1);
                socket.finishAndReleaseAll();
            }
        }
    }

    @Test
    void shouldCloseASocketWhoseHeaderDoesNotEnd() throws IOException {
        start(config());
        EmbeddedChannel socket = newDetector();
        socket.writeInbound(Unpooled.copiedBuffer("PROXY TCP4 ", ISO_8859_1));
        socket.advanceTimeBy(5, TimeUnit.SECONDS);
        socket.runPendingTasks();

        assertThat(socket.isOpen()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "600000, false", TlsSettings.ALWAYS + ", false"})
    void shouldReadTheHeaderBeforeTls(long firstMillis, boolean plainToo, @TempDir Path directory) throws Exception {
        TestKeys keys = TestKeys.generate(directory, "server", "localhost");
        start(config().tls(new TlsSettings(
                List.of(new TlsSettings.Files(keys.certificateFile(), keys.keyFile())),
                "",
                TlsSettings.ClientCertificate.NONE,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                firstMillis,
                plainToo,
                100,
                OcspPeerSettings.OFF)));
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            plain.setSoTimeout(TIMEOUT_MILLIS);
            plain.getOutputStream().write(HEADER.getBytes(ISO_8859_1));
            if (firstMillis == 0) {
                assertThat(reader(plain).readLine()).startsWith("INFO");
            }
            Socket secure =
                    keys.serverFor(keys).getSocketFactory().createSocket(plain, "localhost", server.port(), false);
            secure.getOutputStream().write(LOGIN.getBytes(ISO_8859_1));

            assertThat(reader(secure).lines().anyMatch("PONG"::equals)).isTrue();
        }
        assertThat(closed().ip() + ":" + closed().port()).isEqualTo("192.0.2.7:4711");
    }

    private static BufferedReader reader(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
    }

    @Test
    void shouldEvictFromTheClientAddressWithMostPendingLogins() throws IOException {
        start(config().connectionsMax(3));
        try (RawClient oldest = pendingFrom("192.0.2.7");
                RawClient flood = pendingFrom("192.0.2.66");
                RawClient moreFlood = pendingFrom("192.0.2.66");
                RawClient newest = pendingFrom("192.0.2.8")) {
            assertThat(closed().ip()).isEqualTo("192.0.2.66");
        }
    }

    private RawClient pendingFrom(String ip) throws IOException {
        RawClient client = new RawClient(server.port());
        client.say(HEADER.replace("192.0.2.7", ip) + "PING\r\n");
        assertThat(client.readLine()).isEqualTo("PONG");
        return client;
    }
}
