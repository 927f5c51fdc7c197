package io.stanchion.systemtests.tiering;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.remote.DirectoryRemoteStorage;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Dead letters and order per key with offloaded messages, on three nodes. The messages of the stream {@code S} alternate between two keys. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@InSuite(Suite.MODES)
class TieredFeaturesIT {
    private static final int MESSAGES = 20;
    private static final int LARGE_SEQUENCE = 10;
    private static final String FEATURES = "'metadata':{'stanchion.dead_letter':'dead.>','stanchion.order_key':'2'}";

    private RemoteStorage storage;
    private TestCluster cluster;
    private TestNode leader;
    private JetStreamClient js;

    private static String text(long sequence) {
        return "x".repeat(sequence == LARGE_SEQUENCE ? 2_500_000 : 2_000) + endOf(sequence);
    }

    private static String endOf(long sequence) {
        return "end of " + sequence + ".";
    }

    @BeforeAll
    void offloadMessages(@TempDir Path directory) throws Exception {
        storage = new DirectoryRemoteStorage(directory);
        String settings = JetStreamServer.ENABLED
                + "max_payload: 3MB\ntiered_storage { url: '%s', local_bytes: 1KB, object_bytes: 1KB }\n"
                        .formatted(directory);
        cluster = TestCluster.startWith(index -> settings, 3, List.of());
        try (JetStreamClient publisher = connect(cluster.awaitLeader())) {
            publisher.createStream("'allow_direct':true");
            for (int i = 1; i <= MESSAGES; i++) {
                publisher.publish("s." + (i % 2), text(i)).succeeds();
            }
        }
        awaitOffloaded();
    }

    @AfterAll
    void stopCluster() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void createTarget() throws Exception {
        leadWithEmptyCaches();
        js.api("STREAM.CREATE.DEAD", "'name':'DEAD','subjects':['dead.>']").succeeds();
    }

    @AfterEach
    void disconnect() throws IOException {
        js.api("CONSUMER.DELETE.S.C");
        js.api("STREAM.DELETE.DEAD");
        js.close();
    }

    @Test
    void shouldResendAnOffloadedLetterOfAnOffloadedMessageWhenItsKeyIsFree() throws Exception {
        js.createConsumer(FEATURES, "'filter_subject':'s.1'", "'ack_wait':" + nanos(300_000));
        js.ack(js.pull(1).next().isDelivery(1, 1), "+TERM");
        JetStreamFrame next = js.pull(1).next().isDelivery(3, 1);
        js.ack(next, "+WPI");
        awaitOffloaded();
        js.close();
        leadWithEmptyCaches();

        assertThat(Shell.run(leader, "resend", "S", "C").out()).startsWith("sent 1 dead letter");

        js.assertNothingToPull(js.newInbox());
        js.ack(next, "+ACK");
        assertThat(js.pull(1).next().isDelivery(1, 2).body()).isEqualTo(text(1));
    }

    @Test
    void shouldKeepTheOrderOfEachKeyThroughAnOutage() throws Exception {
        js.createConsumer(FEATURES, "'max_deliver':1");
        JetStreamInbox inbox;
        try (AutoCloseable repair = hideEndOf(1)) {
            inbox = js.pull(MESSAGES);
            await().until(() -> leader.tierMetric("fetch_failures_total") > 0);
        }

        for (long first = 1; first < MESSAGES; first += 2) {
            List<JetStreamFrame> both = inbox.next(2).stream()
                    .sorted(Comparator.comparingLong(JetStreamFrame::sequence))
                    .toList();
            assertThat(inbox.drain()).isEmpty();
            for (int i = 0; i < both.size(); i++) {
                js.ack(assertFirstDelivery(both.get(i), first + i), "+ACK");
            }
        }
        assertLetters(0);
    }

    @Test
    void shouldNotCountAnOutageInTheMiddleOfALargeMessageAsAFailedDelivery() throws Exception {
        js.createConsumer(
                FEATURES,
                "'max_deliver':1,'ack_wait':" + nanos(500),
                "'filter_subject':'s.0','deliver_policy':'by_start_sequence','opt_start_seq':" + LARGE_SEQUENCE);
        JetStreamInbox inbox;
        try (AutoCloseable repair = hideEndOf(LARGE_SEQUENCE)) {
            inbox = js.pull(1);
            await().until(() -> leader.tierMetric("fetch_wait_seconds") > 4); // the transfer has given up its memory
            js.consumerInfo().has("'num_ack_pending':1,'delivered':{'consumer_seq':1}");
            assertLetters(0);
        }

        assertFirstDelivery(inbox.next(), LARGE_SEQUENCE);
        js.pull(1).next().isDelivery(LARGE_SEQUENCE, 2);
        eventually(() -> assertLetters(1));
    }

    @Test
    void shouldAnswerAGetWhoseInboxIsOnAnotherNode() throws Exception {
        try (JetStreamClient other = connect(leader)) {
            JetStreamInbox inbox = other.subscribe("remote");
            eventually(() -> {
                js.send("remote", null, "");
                assertThat(inbox.drain()).isNotEmpty();
            });

            js.send("$JS.API.DIRECT.GET.S", "remote", JsonReply.quoted("{'seq':2}"));

            eventually(() -> assertThat(inbox.drain()).map(JetStreamFrame::body).contains(text(2)));
        }
    }

    private JetStreamClient connect(TestNode node) throws IOException {
        return new JetStreamClient(new JetStreamServer.Nodes(cluster), node.clientPort());
    }

    private void awaitOffloaded() {
        for (TestNode node : cluster.nodes()) {
            await().until(() -> node.tierMetric("offloaded_bytes") > 0 && node.tierMetric("local_bytes") == 0);
        }
    }

    /** After a planned stop, a node has no message in memory. */
    private void leadWithEmptyCaches() throws Exception {
        leader = cluster.awaitFollower();
        leader.stop();
        cluster.restart(leader);
        cluster.transfer(leader);
        cluster.awaitReady();
        js = connect(cluster.awaitFollower());
    }

    /** Deletes the objects that have the end of this message. Returns the repair. */
    private AutoCloseable hideEndOf(long sequence) throws IOException {
        Map<String, byte[]> hidden = new HashMap<>();
        storage.list("", object -> {
            if (ObjectId.tryParse(object.key()) != null) {
                hidden.put(object.key(), storage.get(object.key(), 0, (int) object.size()));
            }
        });
        hidden.values().removeIf(object -> !new String(object, ISO_8859_1).contains(endOf(sequence)));
        assertThat(hidden).isNotEmpty();
        for (String key : hidden.keySet()) {
            storage.delete(key);
        }
        return () -> {
            for (Map.Entry<String, byte[]> object : hidden.entrySet()) {
                storage.put(object.getKey(), object.getValue());
            }
        };
    }

    private void assertLetters(int count) throws IOException {
        js.api("STREAM.INFO.DEAD").has("'state':{'messages':" + count + "}");
    }

    /** A failure does not print megabytes. */
    private static JetStreamFrame assertFirstDelivery(JetStreamFrame frame, long sequence) {
        assertThat(frame.body().hashCode())
                .as("data of %d", sequence)
                .isEqualTo(text(sequence).hashCode());
        return frame.isDelivery(sequence, 1);
    }
}
