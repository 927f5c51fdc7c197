package io.stanchion.systemtests.tiering;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.StreamingConnection;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.remote.RemoteStorages;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.StreamArchive;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The readers of offloaded messages, on three nodes. The channel {@code old} and the stream {@code S} have the same texts. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TieredReadsTestBase {
    private static final String UNTIERED = JetStreamServer.ENABLED + "max_payload: 3MB\n";
    private static final int LARGE_SEQUENCE = 30;
    private static final List<String> TEXTS = IntStream.rangeClosed(1, 60)
            .mapToObj(i -> "text-%04d ".formatted(i).repeat(i == LARGE_SEQUENCE ? 250_000 : 100))
            .toList();

    /** More than there are threads for loads or for queries. */
    private static final int READERS = 13;

    /** A new leader takes an older delivery for arrived, unless the log says that it was not sent. */
    private static final long IN_FLIGHT_SECONDS = TimeUnit.NANOSECONDS.toSeconds(PendingMessages.IN_FLIGHT_NANOS);

    /** The objects of the texts, by key. */
    private final Map<String, byte[]> offloaded = new HashMap<>();

    private TestCluster cluster;
    private RemoteStorage storage;
    private StanClients clients;
    private StreamingConnection session;
    private JetStreamClient js;
    private int sessions;

    /** Returns the entries of {@code tiered_storage} that name the object store. */
    abstract String startStore(Path directory) throws Exception;

    @BeforeAll
    void offloadMessages(@TempDir Path directory) throws Exception {
        String settings = UNTIERED
                + "tiered_storage { %s, local_bytes: 8KB, object_bytes: 8KB }\n".formatted(startStore(directory));
        cluster = TestCluster.startWith(settings, 3);
        storage = RemoteStorages.open(new ConfigLoader(ProgramName.STANCHION)
                .loadAny(cluster.awaitLeader().file().toString())
                .tieredStorage()
                .storage());
        connect(cluster.awaitLeader());
        js.createStream("'allow_direct':true");
        for (int i = 0; i < TEXTS.size(); i++) {
            publish(session, "old", TEXTS.get(i));
            js.publish("s." + (i + 1), TEXTS.get(i)).succeeds();
        }
        publish(session, "local", "on the disk");
        for (TestNode node : cluster.nodes()) {
            await().until(() -> node.tierMetric("offloaded_bytes") > 5_080_000);
        }
        storage.list("", object -> {
            if (ObjectId.tryParse(object.key()) != null) {
                offloaded.put(object.key(), storage.get(object.key(), 0, (int) object.size()));
            }
        });
        disconnect();
    }

    @AfterAll
    void stopCluster() throws IOException {
        if (cluster != null) {
            cluster.close();
            storage.close();
        }
    }

    private void connect(TestNode node) throws Exception {
        clients = new StanClients(cluster);
        session = clients.open("reader-" + ++sessions, node);
        js = new JetStreamClient(new JetStreamServer.Nodes(cluster), node.clientPort());
    }

    @AfterEach
    void disconnect() throws Exception {
        js.api("CONSUMER.DELETE.S.C");
        js.api("STREAM.DELETE.COPY");
        js.close();
        clients.close();
        assertThat(cluster.nodes()).flatExtracting(TestNode::quarantined).isEmpty();
    }

    /** After a planned stop, a node has no message in memory. */
    private TestNode leadWithEmptyCaches(TestNode follower) throws Exception {
        follower.stop();
        cluster.restart(follower);
        cluster.transfer(follower);
        cluster.awaitReady();
        connect(cluster.awaitFollower());
        return follower;
    }

    @Test
    void shouldServeAllReadersFromARebuiltNode() throws Exception {
        TestNode rebuilt = cluster.awaitFollower();
        rebuilt.stopAbruptly();
        rebuilt.loseData();
        cluster.restart(rebuilt);
        leadWithEmptyCaches(rebuilt);

        assertThat(Shell.run(rebuilt, "peek", "old", "--from", "20", "--count", "1")
                        .out())
                .contains("text-0020");
        assertThat(bodies(js.ask("$JS.API.DIRECT.GET.S", "{'multi_last':['s.1','s.40']}"), 2))
                .containsExactly(TEXTS.get(0), TEXTS.get(39));
        assertTexts(bodies(js.ask("$JS.API.DIRECT.GET.S", "{'seq':1,'batch':60}"), TEXTS.size()));
        new Replay().awaitAll();
        assertThat(rebuilt.tierMetric("fetched_bytes_total")).isGreaterThan(5_000_000);
    }

    @Test
    void shouldStallOnlyOldMessagesWhileObjectsHaveWrongBytes() throws Exception {
        for (Map.Entry<String, byte[]> object : offloaded.entrySet()) {
            byte[] wrong = object.getValue().clone();
            wrong[wrong.length / 2] ^= 1;
            storage.put(object.getKey(), wrong);
        }
        assertStallsOnlyOldMessagesUntil(() -> restore(offloaded));
    }

    @Test
    void shouldNotUseUpTheDeliveriesOfALargeMessageWhoseDataIsMissing() throws Exception {
        Map<String, byte[]> chunks = new HashMap<>(offloaded);
        chunks.values().removeIf(object -> object.length < 100_000);
        TestNode leader = leadWithEmptyCaches(cluster.awaitFollower());
        Replay replay;
        try (AutoCloseable repair = delete(chunks)) {
            replay = new Replay();
            replay.subscribers.get(0).awaitCount(LARGE_SEQUENCE - 1);
            await().until(() -> leader.tierMetric("fetch_wait_seconds") > 0);
            eventually(() -> js.consumerInfo().has("'delivered':{'stream_seq':" + (LARGE_SEQUENCE - 1) + "}"));
        }
        replay.awaitAll();
    }

    @Test
    void shouldSkipNothingIfTheLeaderDiesWhileObjectsAreMissing() throws Exception {
        TestNode leader = leadWithEmptyCaches(cluster.awaitFollower());
        Received received;
        try (AutoCloseable repair = delete(offloaded)) {
            received = subscribe(session, "old", options().deliverAllAvailable());
            await().until(() -> leader.tierMetric("fetch_wait_seconds") > IN_FLIGHT_SECONDS + 1);
            publish(session, "later", "shows the next leader how long this one was active");
            leader.stopAbruptly();
            cluster.restart(leader);
        }
        eventually(() -> assertTexts(received.textsBySequence()));
    }

    @Test
    void shouldBackUpAStream() throws Exception {
        leadWithEmptyCaches(cluster.awaitFollower());
        StreamArchive archive = StreamArchive.of(js, "S");

        try (JetStreamServer other = new JetStreamServer.Nodes(TestCluster.startWith(UNTIERED, 1));
                JetStreamClient restorer = new JetStreamClient(other)) {
            archive.restore(restorer).succeeds();
            restorer.createConsumer();
            assertTexts(bodies(restorer.pull(TEXTS.size()), TEXTS.size()));
        }
    }

    @Test
    void shouldWriteADeadLetterWhenItsOriginalIsBack() throws Exception {
        connect(cluster.awaitLeader());
        js.api("STREAM.CREATE.COPY", "'name':'COPY','subjects':['letters.>']").succeeds();
        js.createConsumer("'metadata':{'stanchion.dead_letter':'letters.>'}");
        JetStreamFrame delivery = js.pull(1).next();
        js.close();
        clients.close();
        TestNode leader = leadWithEmptyCaches(cluster.awaitFollower());

        try (AutoCloseable repair = delete(offloaded)) {
            js.send(delivery.reply(), null, "+TERM");
            await().until(() -> leader.tierMetric("fetch_failures_total") > 0);
        }
        eventually(() -> assertThat(copy(1)).isEqualTo(TEXTS.get(0)));
    }

    private String copy(long sequence) throws IOException {
        String data =
                js.api("STREAM.MSG.GET.COPY", "'seq':" + sequence).succeeds().text("/message/data");
        return new String(Base64.getDecoder().decode(data), UTF_8);
    }

    /** The object store is broken when this is called. */
    void assertStallsOnlyOldMessagesUntil(AutoCloseable repair) throws Exception {
        Replay replay;
        try (repair) {
            TestNode leader = leadWithEmptyCaches(cluster.awaitFollower());
            replay = new Replay();
            List<JetStreamInbox> gets = new ArrayList<>();
            for (int i = 1; i <= READERS; i++) {
                gets.add(js.ask("$JS.API.STREAM.MSG.GET.S", "{'seq':" + i + "}"));
            }
            await().until(() -> leader.tierMetric("fetch_wait_seconds") > 0);

            js.getMessage(TEXTS.size()).succeeds();
            subscribe(session, "local", options().deliverAllAvailable()).awaitTexts("on the disk");
            Received live = subscribe(session, "live", options());
            publish(session, "live", "new");
            live.awaitTexts("new");

            for (String name : List.of("old", "S")) {
                eventually(() -> assertThat(Shell.run(leader, "explain", name).out())
                        .containsIgnoringWhitespaces("needs old messages from tiered storage"));
            }
            assertThat(Shell.run(leader, "peek", "old", "--from", "1").err()).contains("tiered storage");
            gets.forEach(get -> get.next().json().fails(503, 10008));
            assertThat(replay.subscribers).allMatch(received -> received.count() == 0);
            assertThat(replay.pulled.drain()).isEmpty();
        }
        replay.awaitAll();
    }

    /** Subscribers with and without prefetch, a queue group, a consumer and a mirror. */
    private final class Replay {
        final List<Received> subscribers = new ArrayList<>();
        final JetStreamInbox pulled;

        Replay() throws Exception {
            for (int i = 0; i < READERS; i++) {
                subscribers.add(subscribe(
                        session, "old", options().deliverAllAvailable().maxInFlight(1 + 5 * i)));
            }
            Received member = new Received();
            session.subscribe(
                    "old",
                    "workers",
                    member,
                    options().deliverAllAvailable().maxInFlight(1).build());
            subscribers.add(member);
            js.createConsumer("'max_deliver':1");
            pulled = js.pull(TEXTS.size());
            js.api("STREAM.CREATE.COPY", "'name':'COPY','mirror':{'name':'S'}").succeeds();
        }

        void awaitAll() throws IOException {
            for (Received received : subscribers) {
                received.awaitCount(TEXTS.size());
                assertTexts(received.texts());
            }
            assertTexts(bodies(pulled, TEXTS.size()));
            eventually(() -> js.api("STREAM.INFO.COPY").has("'state':{'messages':" + TEXTS.size() + "}"));
            List<String> copies = new ArrayList<>();
            for (int i = 1; i <= TEXTS.size(); i++) {
                copies.add(copy(i));
            }
            assertTexts(copies);
        }
    }

    /** A failure does not print megabytes. */
    private static void assertTexts(List<String> texts) {
        assertThat(texts.stream().map(TEXTS::indexOf))
                .containsExactlyElementsOf(
                        IntStream.range(0, TEXTS.size()).boxed().toList());
    }

    private static List<String> bodies(JetStreamInbox inbox, int count) {
        return inbox.next(count).stream().map(JetStreamFrame::body).toList();
    }

    /** Returns the repair. */
    private AutoCloseable delete(Map<String, byte[]> objects) throws IOException {
        for (String key : objects.keySet()) {
            storage.delete(key);
        }
        return () -> restore(objects);
    }

    private void restore(Map<String, byte[]> objects) throws IOException {
        for (Map.Entry<String, byte[]> object : objects.entrySet()) {
            storage.put(object.getKey(), object.getValue());
        }
    }
}
