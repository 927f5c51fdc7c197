package io.stanchion.node.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.Soak;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Deliveries that need more than the leader's memory: large messages, and messages on disk. The client is at a follower. */
@Soak
class JetStreamDeliveryIT {
    private static final int MESSAGES = 9_000;

    private JetStreamServer server;
    private JetStreamClient js;

    @BeforeEach
    void start() throws IOException {
        server = new JetStreamServer.Nodes(TestCluster.startWith(JetStreamServer.ENABLED + "max_payload: 4MB\n", 3));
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
