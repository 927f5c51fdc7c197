package io.stanchion.systemtests.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Each stored message is republished, also if the next one replaces it at once. */
@InSuite(Suite.JETSTREAM)
class RepublishIT {
    private static final int BACKLOG = 1_500;
    private static final String SETTINGS = JetStreamServer.ENABLED + "max_payload: 8MB\n";
    private static final String LATEST_ONLY =
            "'allow_atomic':true,'max_msgs':1,'republish':{'src':'s.>','dest':'copy.>'}";

    /** Stores nothing before {@link #commit}. */
    private static void sendBatch(JetStreamClient js, String id, int messages, String body) throws IOException {
        for (int i = 1; i <= messages; i++) {
            js.send("s.key", null, body, "Nats-Batch-Id: " + id, "Nats-Batch-Sequence: " + i);
        }
    }

    private static JetStreamInbox commit(JetStreamClient js, String id, int sent) throws IOException {
        return js.ask(
                "s.key", "", "Nats-Batch-Id: " + id, "Nats-Batch-Sequence: " + (sent + 1), "Nats-Batch-Commit: 1");
    }

    /** Stores {@link #BACKLOG} messages whose copies have so many receivers that later ones must wait. */
    private static void createBacklog(JetStreamClient crowd) throws IOException {
        for (int i = 0; i < 400; i++) {
            crowd.subscribe("copy.busy");
        }
        for (int i = 1; i < BACKLOG; i++) {
            crowd.send("s.busy", null, "");
        }
        crowd.publish("s.busy", "").has("'seq':" + BACKLOG);
    }

    private static void assertReceives(JetStreamInbox copies, int first, int last, int bytes) {
        for (int sequence = first; sequence <= last; sequence++) {
            JetStreamFrame copy = copies.next();
            assertThat(copy.header("Nats-Sequence")).isEqualTo("" + sequence);
            assertThat(copy.body().length()).isEqualTo(bytes);
        }
    }

    @Test
    void shouldRepublishLargeMessagesThatReplaceEachOther() throws Exception {
        String body = "x".repeat(2 << 20);
        try (TestCluster cluster = TestCluster.startWith(SETTINGS, 1);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster));
                JetStreamClient crowd = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
            js.createStream(LATEST_ONLY);
            JetStreamInbox copies = js.subscribe("copy.key");
            sendBatch(js, "b", 3, body);
            createBacklog(crowd);

            commit(js, "b", 3).next().json().has("'count':4");
            for (int i = 0; i < 10; i++) {
                js.send("s.key", null, body);
            }

            assertReceives(copies, BACKLOG + 1, BACKLOG + 3, body.length());
            assertReceives(copies, BACKLOG + 4, BACKLOG + 4, 0);
            assertReceives(copies, BACKLOG + 5, BACKLOG + 14, body.length());
        }
    }

    @Test
    void shouldRepublishLargeBatchesThatSeveralNodesCommitTogether() throws Exception {
        String body = "x".repeat(100_000);
        try (TestCluster cluster = TestCluster.startWith(SETTINGS, 3);
                JetStreamClient js = new JetStreamClient(
                        new JetStreamServer.Nodes(cluster),
                        cluster.awaitLeader().clientPort());
                JetStreamClient other = new JetStreamClient(
                        new JetStreamServer.Nodes(cluster),
                        cluster.awaitFollower().clientPort());
                JetStreamClient crowd = new JetStreamClient(new JetStreamServer.Nodes(cluster), js.port())) {
            js.createStream(LATEST_ONLY);
            JetStreamInbox copies = js.subscribe("copy.key");
            sendBatch(js, "a", 99, body);
            sendBatch(other, "b", 99, body);
            createBacklog(crowd);

            JetStreamInbox first = commit(js, "a", 99);
            commit(other, "b", 99).next().json().has("'count':100");
            first.next().json().has("'count':100");

            for (int before : new int[] {BACKLOG, BACKLOG + 100}) {
                assertReceives(copies, before + 1, before + 99, body.length());
                assertReceives(copies, before + 100, before + 100, 0);
            }
        }
    }

    /** Each copy has many receivers, so storing is much faster than republishing. */
    @Test
    void shouldPausePublishersThatOutrunTheRepublishing() throws Exception {
        int messages = 20_000;
        String body = "x".repeat(2_000);
        try (TestCluster cluster = TestCluster.startWith(SETTINGS, 1);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster));
                JetStreamClient crowd = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
            js.createStream(LATEST_ONLY.replace("'dest'", "'headers_only':true,'dest'"));
            JetStreamInbox copies = js.subscribe("copy.>");
            for (int i = 0; i < 20; i++) {
                crowd.subscribe("copy.>");
            }

            for (int i = 0; i < messages; i++) {
                js.send("s.key", null, body);
            }

            assertReceives(copies, 1, messages, 0);
        }
    }
}
