package io.stanchion.systemtests.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Deliveries that need more than the leader's memory: large messages, and messages on disk. The client is at a follower. */
@InSuite(Suite.JETSTREAM)
@Execution(CONCURRENT)
class JetStreamDeliveryIT {
    private static final int MESSAGES = 9_000;

    private TestCluster cluster;
    private JetStreamServer server;
    private JetStreamClient js;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.startWith(JetStreamServer.ENABLED + "max_payload: 8MB\n", 3);
        server = new JetStreamServer.Nodes(cluster);
        js = new JetStreamClient(server);
        js.createStream();
    }

    @AfterEach
    void close() throws IOException {
        js.close();
        server.close();
    }

    @Test
    void shouldKeepMessagesAndStatusesInOrderAroundALargeMessage() throws IOException {
        List<String> bodies = List.of("small", "L".repeat(3_000_000), "m".repeat(100_000), "M".repeat(2_000_000));
        for (String body : bodies) {
            js.publish("s.a", body, "Size: " + body.length()).succeeds();
        }
        js.createConsumer();

        JetStreamInbox inbox = js.pull(9, "'no_wait':true");

        for (int i = 0; i < bodies.size(); i++) {
            JetStreamFrame message = inbox.next()
                    .isDelivery(i + 1, 1)
                    .hasHeader("Size", bodies.get(i).length());
            assertThat(message.subject()).isEqualTo("s.a");
            assertThat(message.body().equals(bodies.get(i)))
                    .as("the data of message %d", i + 1)
                    .isTrue();
        }
        inbox.next().hasStatus("404 No Messages");
    }

    @Test
    void shouldServeOtherPullsWhileAClientDoesNotReadItsLargeMessage() throws IOException {
        js.publish("s.a", "L".repeat(8_000_000)).succeeds();
        js.createConsumer();
        int leaderPort = cluster.awaitLeader().clientPort();
        try (Socket stalled = new Socket()) {
            stalled.setReceiveBufferSize(4_096);
            stalled.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), leaderPort));
            String pull = "CONNECT {}\r\nSUB stalled 1\r\nPUB " + JetStreamClient.NEXT + " stalled 1\r\n9\r\n";
            stalled.getOutputStream().write(pull.getBytes(StandardCharsets.UTF_8));
            JetStreamClient.eventually(() -> js.consumerInfo().has("'num_ack_pending':1"));

            js.store("s.a");

            js.pull(1).receives(2);
            js.consumerInfo().has("'num_waiting':1"); // the server has not closed the stalled connection yet
        }
    }

    @Test
    void shouldCountDownTheMatchesOnDiskAfterARestart() throws IOException, InterruptedException {
        for (int i = 1; i < MESSAGES; i++) {
            js.send(i % 3 == 0 ? "s.a" : "s.b", null, "x".repeat(200));
        }
        js.publish("s.a", "last").has("'seq':" + MESSAGES);
        js.createConsumer("'filter_subject':'s.a'", "'max_ack_pending':-1");
        js.restartServer();

        JetStreamInbox inbox = js.pull(MESSAGES, "'no_wait':true");

        for (int sequence = 3; sequence <= MESSAGES; sequence += 3) {
            assertThat(inbox.next().isDelivery(sequence, 1).reply()).endsWith("." + (MESSAGES - sequence) / 3);
        }
        inbox.next().hasStatus("404 No Messages");
    }
}
