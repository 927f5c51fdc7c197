package io.stanchion.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.StreamingConnection;
import io.netty.util.internal.PlatformDependent;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.Property;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;

/**
 * Somebody who reaches the two ports for nodes, and has no key, opens thousands of connections and sends what could hurt. Clients must notice
 * nothing, and the nodes must keep their memory, their threads and short logs.
 */
abstract class PortAttackTestBase {
    private static final String SECRET = "secret: \"known to the nodes only\"";
    private static final int CONNECTIONS = 1_500;
    private static final int PUBLISHES = 50;
    private static final int LINES_MAX = 100;

    /** The nodes are at 127.0.0.1, and the address with most unfinished handshakes loses them first. */
    private static final InetSocketAddress ELSEWHERE = new InetSocketAddress("127.0.0.2", 0);

    private final List<Socket> opened = new ArrayList<>();
    private final Lines lines = new Lines();

    private static final class Lines extends AbstractAppender {
        private final Queue<String> written = new ConcurrentLinkedQueue<>();

        Lines() {
            super("lines", null, null, true, Property.EMPTY_ARRAY);
        }

        @Override
        public void append(LogEvent event) {
            written.add(event.getLevel() + " " + event.getMessage().getFormattedMessage());
        }
    }

    @BeforeEach
    void requireSecondLoopbackAddress() {
        try (Socket probe = new Socket()) {
            probe.bind(ELSEWHERE);
        } catch (IOException e) {
            Assumptions.abort("cannot bind to 127.0.0.2: " + e.getMessage());
        }
    }

    @AfterEach
    void hangUp() throws IOException {
        for (Socket socket : opened) {
            socket.close();
        }
    }

    /** Returns by how many bytes the direct memory of this JVM grew during the attack. */
    long serveUnderAttack(long seed) throws Exception {
        try (TestCluster cluster = TestCluster.start(3, List.of(), List.of(SECRET));
                StanClients clients = new StanClients(cluster)) {
            TestNode target = cluster.awaitLeader();
            StreamingConnection session = clients.open("client", target);
            publish(session);
            listen();
            int threads = Thread.activeCount();
            long memoryBytes = PlatformDependent.usedDirectMemory();

            attack(target.peerPort(), seed);
            attack(target.peerPort() + 1, seed);
            publish(session);
            cluster.awaitReady();
            long growthBytes = PlatformDependent.usedDirectMemory() - memoryBytes;

            hangUp();
            await().until(() -> Thread.activeCount() <= threads + 20);
            publish(session);
            assertThat(lines.written).hasSizeLessThan(LINES_MAX);
            return growthBytes;
        }
    }

    private void listen() {
        Configurator.setLevel("io.stanchion", Level.INFO);
        lines.start();
        root().addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        root().removeAppender(lines);
        Configurator.setLevel("io.stanchion", Level.ERROR); // as in all tests
    }

    private static Logger root() {
        return (Logger) LogManager.getRootLogger();
    }

    private static void publish(StreamingConnection session) throws Exception {
        for (int i = 0; i < PUBLISHES; i++) {
            session.publish("channel", "hello".getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The node closes many of these connections at once. */
    private void attack(int port, long seed) throws GeneralSecurityException {
        List<byte[]> openings = openings(seed);
        for (int i = 0; i < CONNECTIONS; i++) {
            Socket socket = new Socket();
            opened.add(socket);
            try {
                socket.bind(ELSEWHERE);
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                socket.getOutputStream().write(openings.get(i % openings.size()));
            } catch (IOException e) {
                // refused, as it should be
            }
        }
    }

    private List<byte[]> openings(long seed) throws GeneralSecurityException {
        byte[] garbage = new byte[10_000];
        new Random(seed).nextBytes(garbage);
        byte[] hello = clientHello();
        return List.of(
                new byte[0],
                garbage,
                hello,
                Arrays.copyOf(hello, hello.length / 2),
                new byte[] {0x16, 3, 3, (byte) 0xff, (byte) 0xff, 1}, // a record of TLS that is longer than allowed
                new byte[] {0x7f, (byte) 0xff, (byte) 0xff, (byte) 0xff}, // a frame of 2 GB at the Raft port
                new byte[] {0, 0, 0, 9, 5, 0, 0, 0, 0, 0, 0, 0, 1}, // its ping
                "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }

    /** The first thing that a TLS client sends. */
    private static byte[] clientHello() throws GeneralSecurityException {
        try {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            return Arrays.copyOf(hello.array(), hello.position());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
