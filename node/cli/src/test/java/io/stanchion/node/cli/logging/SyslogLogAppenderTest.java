package io.stanchion.node.cli.logging;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.config.NodeConfig.LogTime;
import io.stanchion.node.config.SyslogConfig;
import io.stanchion.node.config.SyslogConfig.Network;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyslogLogAppenderTest {
    private static final String SOURCE = " tag[" + ProcessHandle.current().pid() + "]: ";
    private static final int TIMEOUT_MILLIS = (int) TIMEOUT.toMillis();

    private final ByteArrayOutputStream terminal = new ByteArrayOutputStream();
    private SyslogLogAppender appender;

    private void start(Network network, String address) {
        appender = new SyslogLogAppender(
                new SyslogConfig(network, address, "tag"),
                new LogLineLayout(LogTime.NONE),
                new PrintStream(terminal, true, StandardCharsets.UTF_8));
        appender.start();
    }

    @AfterEach
    void stop() {
        if (appender != null) {
            appender.stop();
        }
    }

    private void log(Level level, String text) {
        appender.append(Log4jLogEvent.newBuilder()
                .setLoggerName("io.stanchion.node.raft.Any")
                .setLevel(level)
                .setMessage(new SimpleMessage(text))
                .build());
    }

    private static BufferedReader reader(InputStream in) {
        return new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LOCAL | INF | <29>Jan  2 05:04:05 tag[7]: text
            LOCAL | FTL | <26>Jan  2 05:04:05 tag[7]: text
            UNIX | WRN | <4>Jan  2 05:04:05 tag[7]: text
            UDP | ERR | <3>2026-01-02T05:04:05+02:00 host tag[7]: text
            TCP | DBG | <7>2026-01-02T05:04:05+02:00 host tag[7]: text
            TCP | TRC | <5>2026-01-02T05:04:05+02:00 host tag[7]: text
            """)
    void shouldFormatAsNatsServerDoes(Network network, String level, String expected) {
        SyslogFormat format = new SyslogFormat(new SyslogConfig(network, "", "tag"), () -> "host", 7, ZoneId.of("+2"));

        assertThat(format.message(level, Instant.parse("2026-01-02T03:04:05.678Z"), "text"))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(expected + "\n");
    }

    @Test
    void shouldCutAMessageThatASyslogServerWouldSplit() {
        SyslogFormat format =
                new SyslogFormat(new SyslogConfig(Network.TCP, "", "tag"), () -> "host", 7, ZoneId.of("+2"));

        for (String start : new String[] {"", "a", "aa"}) {
            assertThat(format.message("INF", Instant.EPOCH, start + "€".repeat(3_000)))
                    .hasSizeBetween(7_998, 8_000)
                    .asString(StandardCharsets.UTF_8)
                    .endsWith("€\n");
        }
    }

    @Test
    void shouldSendOneDatagramForEachLine() throws IOException {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(TIMEOUT_MILLIS);
            start(Network.UDP, "127.0.0.1:" + server.getLocalPort());
            log(Level.WARN, "a\nb");

            DatagramPacket packet = new DatagramPacket(new byte[1_000], 1_000);
            server.receive(packet);
            assertThat(new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8))
                    .startsWith("<4>")
                    .endsWith(SOURCE + "STREAM: a b\n");
        }
    }

    @Test
    void shouldSendLinesOverOneTcpConnection() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(TIMEOUT_MILLIS);
            start(Network.TCP, "127.0.0.1:" + server.getLocalPort());
            log(Level.INFO, "first");
            log(Level.INFO, "second");

            try (Socket client = server.accept()) {
                client.setSoTimeout(TIMEOUT_MILLIS);
                BufferedReader lines = reader(client.getInputStream());
                assertThat(lines.readLine()).endsWith(SOURCE + "STREAM: first");
                assertThat(lines.readLine()).endsWith(SOURCE + "STREAM: second");
            }
        }
    }

    @Test
    void shouldUseTheTerminalUntilTheServerIsThere(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("log");
        start(Network.UNIX, path.toString());
        log(Level.INFO, "early");
        await().untilAsserted(() -> assertThat(terminal.toString(StandardCharsets.UTF_8))
                .contains("[ERR] cannot write to syslog at unix://" + path, "[INF] STREAM: early\n"));

        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(path));
            await().until(() -> {
                log(Level.INFO, "late");
                return terminal.toString(StandardCharsets.UTF_8).contains("the log continues in syslog");
            });
            try (SocketChannel client = server.accept()) {
                assertThat(reader(Channels.newInputStream(client)).readLine()).endsWith(SOURCE + "STREAM: late");
            }
        }
    }

    /**
     * The warning waits behind a full queue, 800 KB of messages. A Unix socket buffers about 200 KB, so the warning is still queued when the
     * server closes. A TCP socket may buffer 4 MB, and the warning with them.
     */
    @Test
    void shouldDropLinesInsteadOfWaitingForAServerThatDoesNotRead(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("log");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(path), 1);
            start(Network.UNIX, path.toString());
            String text = "x".repeat(10_000);
            for (int i = 0; i < 4_000; i++) {
                log(Level.INFO, text);
            }
        }
        await().untilAsserted(() -> assertThat(
                        terminal.toString(StandardCharsets.UTF_8).contains("syslog is too slow; dropped "))
                .isTrue());
    }
}
