package io.stanchion.systemtests.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TcpProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** A hub with JetStream, and a subscriber of {@code copy.>} behind a leaf link that the scenario may stall. */
    private interface LinkScenario {
        void run(JetStreamClient js, TcpProxy link, JetStreamInbox copies) throws Exception;
    }

    private static void withLink(LinkScenario scenario) throws Exception {
        int port = LinkedCluster.freePorts(1).get(0);
        String settings = "max_payload: 8MB, max_pending: 24MB, write_deadline: '2m'\n";
        String listen = "leafnodes { no_advertise: true, " + LinkKind.listen(port) + " }\n";
        List<String> noStreaming = List.of("serve_links: false");
        try (TestCluster hub = TestCluster.startWith(JetStreamServer.ENABLED + settings + listen, 1, noStreaming);
                TcpProxy link = TcpProxy.to(port);
                TestCluster edge = TestCluster.startWith(
                        "max_payload: 8MB\n" + LinkKind.HUB.ofServer(0, List.of(link.port())), 1, noStreaming);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(hub));
                JetStreamClient far = new JetStreamClient(new JetStreamServer.Nodes(edge))) {
            JetStreamInbox copies = far.subscribe("copy.>");
            await().until(() ->
                    hub.awaitLeader().page("/leafz?subs=1").toString().contains("copy.>"));
            scenario.run(js, link, copies);
        }
    }

    /** Publishes to three subjects in turn, and returns the time until each PubAck. */
    private static List<Long> publishMostlyWithoutPauses(
            JetStreamClient js, JetStreamInbox acks, int messages, String body) throws IOException {
        List<Long> waitNanos = new ArrayList<>();
        for (int i = 1; i <= messages; i++) {
            long begin = System.nanoTime();
            js.send("s." + i % 3, acks.subject(), body);
            acks.next().json().has("'seq':" + i);
            waitNanos.add(System.nanoTime() - begin);
        }
        assertThat(waitNanos)
                .filteredOn(nanos -> nanos > JetStreamClient.nanos(900))
                .hasSizeLessThan(messages / 3);
        return waitNanos;
    }

    /** The messages exceed the memory of the leader and the queue of the link. */
    @Test
    void shouldRepublishDeletedMessagesWhenAStalledLinkHasRoomAgain() throws Exception {
        int messages = 80;
        withLink((js, link, copies) -> {
            js.createStream("'max_msgs_per_subject':1,'republish':{'src':'s.>','dest':'copy.>'}");
            JetStreamInbox acks = js.newInbox(); // a new subscription would wait for the link

            link.stall();
            publishMostlyWithoutPauses(js, acks, messages, "x".repeat(2 << 20));
            link.heal();

            for (int i = 1; i <= messages; i++) {
                JetStreamFrame copy = copies.next();
                assertThat(copy.header("Nats-Sequence")).isEqualTo("" + i);
                assertThat(copy.header("Nats-Last-Sequence")).isEqualTo("" + Math.max(0, i - 3));
                assertThat(copy.body().length()).isEqualTo(2 << 20);
            }
        });
    }

    @Test
    void shouldPauseThePublishersOnlyAtFirstIfTheCopiesOfTheNextStreamWaitForAStalledLink() throws Exception {
        int messages = 100;
        String body = "x".repeat(900_000);
        withLink((js, link, copies) -> {
            js.createStream("'republish':{'src':'s.>','dest':'next.>'}");
            js.createNamed("B", "'subjects':['next.>'],'republish':{'src':'next.>','dest':'copy.>'}");
            JetStreamInbox acks = js.newInbox();

            link.stall();
            List<Long> waitNanos = publishMostlyWithoutPauses(js, acks, messages, body);
            link.heal();

            assertThat(waitNanos).anyMatch(nanos -> nanos > JetStreamClient.nanos(300));
            for (int i = 1; i <= messages; i++) {
                assertThat(copies.next().body().length()).isEqualTo(body.length());
            }
        });
    }

    @Test
    void shouldPassEachMessageThroughAChainOfStreamsThatKeepOnlyTheLatest() throws Exception {
        int messages = 4_000;
        String body = "x".repeat(20_000);
        try (TestCluster cluster = TestCluster.startWith(SETTINGS, 1);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
            js.createStream(LATEST_ONLY);
            js.createNamed("B", "'subjects':['copy.>'],'max_msgs':1,'republish':{'src':'copy.>','dest':'last.>'}");
            js.createNamed("C", "'subjects':['last.>'],'max_msgs':1");

            for (int i = 0; i < messages; i++) {
                js.send("s.key", null, body);
            }

            JetStreamClient.eventually(() -> js.api("STREAM.INFO.C").has("'state':{'last_seq':" + messages + "}"));
        }
    }

    /** Neither stream may wait for a pause of the other one. */
    @Test
    void shouldKeepGoingIfTwoStreamsRepublishIntoEachOther() throws Exception {
        int messages = 2_000;
        String body = "x".repeat(10_000);
        try (TestCluster cluster = TestCluster.startWith(SETTINGS, 1);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster));
                JetStreamClient other = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
            js.createNamed("A", "'subjects':['a','from.b'],'max_msgs':1,'republish':{'src':'a','dest':'from.a'}");
            js.createNamed("B", "'subjects':['b','from.a'],'max_msgs':1,'republish':{'src':'b','dest':'from.b'}");

            for (int i = 0; i < messages; i++) {
                js.send("a", null, body);
                other.send("b", null, body);
            }

            for (String stream : List.of("A", "B")) {
                JetStreamClient.eventually(
                        () -> js.api("STREAM.INFO." + stream).has("'state':{'last_seq':" + 2 * messages + "}"));
            }
        }
    }

    /** A single node stops right after the last PubAck. In a cluster, the leader stops while a follower has publishes in flight. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldRepublishEachAcknowledgedMessageBeforeAPlannedStop(int nodes) throws Exception {
        int messages = 60_000;
        int inFlight = 10_000;
        String body = "x".repeat(500);
        try (TestCluster cluster = TestCluster.startWith(SETTINGS, nodes)) {
            TestNode leader = cluster.awaitLeader();
            try (JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
                js.createStream("'republish':{'src':'s.>','dest':'copy.>'}");
                js.createNamed("B", "'subjects':['copy.>']");
                JetStreamInbox acks = js.newInbox();
                for (int i = 1; i <= messages + inFlight; i++) {
                    if (i <= messages) {
                        js.send("s.key", acks.subject(), body);
                    }
                    if (i == messages && nodes > 1) {
                        leader.stop();
                    }
                    if (i > inFlight) {
                        assertThat(acks.next().body()).contains("\"seq\":" + (i - inFlight));
                    }
                }
            }
            if (nodes == 1) {
                leader.stop();
                cluster.startAll();
                cluster.awaitReady();
            }

            try (JetStreamClient js = new JetStreamClient(
                    new JetStreamServer.Nodes(cluster), cluster.awaitLeader().clientPort())) {
                JetStreamClient.eventually(() -> js.api("STREAM.INFO.B").has("'state':{'messages':" + messages + "}"));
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
