package io.stanchion.systemtests.moving;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.RawSubscription.sequences;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.RawSubscription;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** NATS Streaming and JetStream on one channel. All tests share one node, and each has channels of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@InSuite(Suite.JETSTREAM)
class BridgeIT {
    private static final String EXPOSED = "jetstream { expose: \"open.>\" }\nmax_payload: 4MB\n";

    private TestCluster cluster;
    private JetStreamClient js;
    private RawStanClient stan;
    private int sessions;

    @BeforeAll
    void start() throws IOException {
        cluster = TestCluster.startWith(EXPOSED, 1);
        js = new JetStreamClient(new JetStreamServer.Nodes(cluster));
        stan = new RawStanClient(js.port(), cluster.clusterId());
    }

    @AfterAll
    void stop() throws IOException {
        stan.close();
        js.close();
        cluster.close();
    }

    private RawSession session() throws IOException {
        return session(stan, "c" + ++sessions);
    }

    private static RawSession session(RawStanClient stan, String clientId) throws IOException {
        assertThat(stan.connect(clientId).getError()).isEmpty();
        return new RawSession(stan, clientId);
    }

    private static SubscriptionRequest.Builder fromStart(SubscriptionRequest.Builder options) {
        return options.setStartPosition(StartPosition.First).setAckWaitInSecs(3600);
    }

    private static SubscriptionRequest.Builder inGroup(SubscriptionRequest.Builder options) {
        return fromStart(options).setDurableName("d").setQGroup("g").setMaxInFlight(100);
    }

    private JetStreamInbox pull(String consumer, int batch) throws IOException {
        return js.ask(JetStreamClient.API + "CONSUMER.MSG.NEXT." + consumer, "{'batch':" + batch + "}");
    }

    private void createConsumer(String stream, String name) throws IOException {
        js.api(
                        "CONSUMER.CREATE." + stream + "." + name,
                        "'stream_name':'" + stream + "','config':{'durable_name':'" + name
                                + "','ack_policy':'explicit'}")
                .succeeds();
    }

    private static List<Long> sequencesOf(List<JetStreamFrame> frames) {
        return frames.stream().map(JetStreamFrame::sequence).toList();
    }

    @Test
    void shouldShowBothProtocolsTheSameSequencesAndTimes() throws IOException {
        RawSession client = session();
        client.publish("open.both", "a", "b");
        js.publish("open.both", "c", "Color: red").has("'stream':'open:both','seq':3");
        createConsumer("open:both", "C");

        List<JetStreamFrame> pulled = pull("open:both.C", 3).receives(1, 2, 3);
        List<MsgProto> delivered =
                client.subscribe("open.both", BridgeIT::fromStart).take(3);

        for (int i = 0; i < 3; i++) {
            MsgProto expected = MsgProto.newBuilder()
                    .setSequence(i + 1)
                    .setSubject(pulled.get(i).subject())
                    .setData(ByteString.copyFromUtf8(pulled.get(i).body()))
                    .setTimestamp(Long.parseLong(pulled.get(i).reply().split("\\.", -1)[7]))
                    .build();
            assertThat(delivered.get(i)).as("without unknown fields").isEqualTo(expected);
        }
        assertThat(RawSubscription.texts(delivered)).containsExactly("a", "b", "c");
        pulled.get(2).hasHeader("Color", "red");
        js.api("STREAM.INFO.open:both")
                .has(
                        "'config':{'subjects':['open.both'],'metadata':{'stanchion.channel':'open.both'}},'state':{'messages':3,'first_seq':1,'last_seq':3}");
    }

    @Test
    void shouldCaptureCorePublishesAndShowTheReplySubjectAsAHeader() throws IOException {
        RawSession client = session();
        RawSubscription subscriber = client.subscribe("open.core", BridgeIT::fromStart);
        JetStreamInbox plain = js.subscribe("open.core");
        js.api("STREAM.INFO.open:core").succeeds();
        PubMsg.Builder request =
                PubMsg.newBuilder().setClientId(client.clientId()).setGuid("g").setSubject("open.core");
        stan.publish("open.core", request.setReply("answers\r\nEvil: 1").build());
        js.send("open.core", null, "plain");

        assertThat(RawSubscription.texts(subscriber.take(2))).containsExactly("", "plain");
        assertThat(plain.next().body()).isEqualTo("plain");
        createConsumer("open:core", "C");
        pull("open:core.C", 1)
                .next()
                .hasHeader("Stan-Reply", "answers  Evil: 1")
                .hasHeader("Evil", "");
    }

    @Test
    void shouldCarryLargeMessagesInBothDirections() throws IOException {
        String large = "x".repeat(1_500_000);
        RawSession client = session();
        client.publish("open.large", large);
        js.publish("open.large", large, "Color: red").has("'seq':2");
        createConsumer("open:large", "C");

        assertThat(pull("open:large.C", 2).receives(1, 2))
                .allMatch(frame ->
                        frame.subject().equals("open.large") && frame.body().equals(large));
        assertThat(client.subscribe("open.large", BridgeIT::fromStart).take(2))
                .allMatch(message -> message.getData().size() == large.length()
                        && message.getUnknownFields().asMap().isEmpty());
    }

    @Test
    void shouldHandADurableOverAtItsPositionAndBack() throws IOException {
        RawSession client = session();
        String consumer = "open:durable." + client.clientId() + ":d";
        client.publish("open.durable", "1", "2", "3", "4");
        RawSubscription old =
                client.subscribe("open.durable", options -> fromStart(options).setDurableName("d"));
        old.take(4);
        old.ack(1, 3);
        pull(consumer, 1).next().hasStatus("409 Consumer is push based");
        old.close();
        client.publish("open.durable", "5");
        js.api("CONSUMER.INFO." + consumer).has("'ack_floor':{'stream_seq':1},'num_ack_pending':2,'num_pending':1");

        JetStreamInbox pulls = pull(consumer, 10);
        List<JetStreamFrame> pulled = pulls.next(3);
        assertThat(sequencesOf(pulled)).containsExactly(2L, 4L, 5L);
        pulled.get(0).isDelivery(2, 2);
        pulled.get(2).isDelivery(5, 1);
        js.ack(pulled.get(0), "+ACK");
        js.ack(pulled.get(2), "+ACK");

        RawSubscription back =
                client.subscribe("open.durable", options -> fromStart(options).setDurableName("d"));
        pulls.next().hasStatus("409 Leadership Change");
        back.awaitRedelivered("4");
        client.publish("open.durable", "6");
        back.awaitNew("6");
    }

    @Test
    void shouldShareAQueueGroupFairlyAndKeepItWhenItsLastOldMemberUnsubscribes() throws IOException {
        RawSession client = session();
        RawSubscription old = client.subscribe("open.group", BridgeIT::inGroup);
        JetStreamInbox pulls = pull("open:group.q:d:g", 100);
        eventually(() -> js.api("CONSUMER.INFO.open:group.q:d:g").has("'num_waiting':1"));
        client.publish("open.group", "1", "2", "3", "4", "5", "6");

        List<Long> ofOld = sequences(old.take(3));
        List<Long> ofNew = sequencesOf(pulls.next(3));
        assertThat(Stream.concat(ofOld.stream(), ofNew.stream())).containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L, 6L);
        js.api("CONSUMER.INFO.open:group.q:d:g").has("'num_ack_pending':6,'num_pending':0");

        old.unsubscribe();
        assertThat(sequencesOf(pulls.next(3))).isEqualTo(ofOld);
        js.api("CONSUMER.NAMES.open:group").has("'consumers':['q:d:g']");
    }

    @Test
    void shouldLoseNothingAndRepeatNothingAcknowledgedWhenTheLeaderOfAMixedGroupDies() throws IOException {
        try (TestCluster three = TestCluster.startWith(EXPOSED, 3);
                JetStreamClient puller = new JetStreamClient(new JetStreamServer.Nodes(three));
                RawStanClient member = new RawStanClient(puller.port(), three.clusterId())) {
            RawSession client = session(member, "worker");
            RawSubscription old =
                    client.subscribe("open.jobs", options -> inGroup(options).setMaxInFlight(2));
            client.publish("open.jobs", "1", "2", "3", "4");
            String next = JetStreamClient.API + "CONSUMER.MSG.NEXT.open:jobs.q:d:g";
            assertThat(sequences(old.take(2))).containsExactly(1L, 2L);
            List<JetStreamFrame> pulled = puller.ask(next, "{'batch':2}").receives(3, 4);
            old.ack(1);
            puller.ack(pulled.get(0), "+ACK");

            three.stopLeader();
            eventually(() -> puller.api("CONSUMER.INFO.open:jobs.q:d:g")
                    .has("'num_ack_pending':2,'ack_floor':{'stream_seq':1}"));
            List<Long> again = new ArrayList<>(sequences(old.drain()));
            old.close();
            client.publish("open.jobs", "5");
            puller.ack(pulled.get(1), "-NAK");

            JetStreamInbox rest = puller.ask(next, "{'batch':3}");
            List<JetStreamFrame> unacknowledged = rest.next(2);
            assertThat(sequencesOf(unacknowledged)).containsExactlyInAnyOrder(2L, 4L);
            puller.ack(unacknowledged.get(0), "+ACK"); // the window is that of the former subscriber
            assertThat(rest.next().sequence()).isEqualTo(5);
            assertThat(again).isSubsetOf(2L, 4L);
        }
    }

    @Test
    void shouldHideAChannelThatIsNotExposed() throws IOException {
        RawSession client = session();
        RawSubscription subscriber = client.subscribe("closed", BridgeIT::fromStart);

        assertThat(js.api("STREAM.NAMES").texts("/streams", "")).doesNotContain("closed");
        js.request("closed", "from outside").hasStatus("503");
        js.api("STREAM.CREATE.closed", "'name':'closed'").fails(400, 10065);
        client.publish("closed", "marker");
        subscriber.awaitNew("marker");
    }

    @Test
    void shouldSkipADeletedMessageInDeliveriesOfNatsStreaming() throws IOException {
        RawSession client = session();
        client.publish("open.gap", "1", "2", "3");
        js.api("STREAM.MSG.DELETE.open:gap", "'seq':2").has("'success':true");

        RawSubscription subscriber =
                client.subscribe("open.gap", options -> fromStart(options).setMaxInFlight(1));
        subscriber.awaitNew("1");
        subscriber.ack(1);
        subscriber.awaitNew("3");
        js.api("STREAM.INFO.open:gap", "'deleted_details':true").has("'state':{'messages':2,'deleted':[2]}");
        js.api("STREAM.MSG.GET.open:gap", "'seq':2").fails(404, 10037);
        js.api("STREAM.DELETE.open:gap").fails(500, 10050);
    }

    @Test
    void shouldSkipGapsInsideAPrefetchBufferAndAPage() throws IOException {
        RawSession client = session();
        client.publish("open.gaps", "1", "2", "3", "4", "5", "6", "7", "8");
        for (int sequence : List.of(2, 3, 6, 8)) {
            js.api("STREAM.MSG.DELETE.open:gaps", "'seq':" + sequence).succeeds();
        }
        RawSubscription small =
                client.subscribe("open.gaps", options -> fromStart(options).setMaxInFlight(2));
        assertThat(sequences(small.take(2))).containsExactly(1L, 4L);
        small.ack(1, 4);
        assertThat(sequences(small.take(2))).containsExactly(5L, 7L);
        small.ack(5, 7);
        client.publish("open.gaps", "9");

        small.awaitNew("9");
        assertThat(sequences(client.subscribe("open.gaps", BridgeIT::inGroup).take(5)))
                .containsExactly(1L, 4L, 5L, 7L, 9L);
    }

    @Test
    void shouldCarryLargeMessagesThroughAView() throws IOException {
        String large = "x".repeat(1_500_000);
        js.api("STREAM.CREATE.WIDE", "'name':'WIDE','subjects':['open.wide.>']").succeeds();
        RawSession client = session();
        js.publish("open.wide.other", large).has("'seq':1");
        client.publish("open.wide.own", large);
        js.publish("open.wide.own", large, "Color: red").has("'seq':3");
        createConsumer("WIDE", "C");

        assertThat(pull("WIDE.C", 2).receives(1, 2).get(1).subject()).isEqualTo("open.wide.own");
        List<MsgProto> delivered =
                client.subscribe("open.wide.own", BridgeIT::fromStart).take(2);
        assertThat(sequences(delivered)).containsExactly(2L, 3L);
        assertThat(delivered)
                .allMatch(message -> message.getData().size() == large.length()
                        && message.getUnknownFields().asMap().isEmpty());
    }

    @Test
    void shouldKeepGapsViewsAndSharedPositionsThroughARestart() throws Exception {
        try (JetStreamServer server = new JetStreamServer.Nodes(TestCluster.startWith(EXPOSED, 1));
                JetStreamClient client = new JetStreamClient(server)) {
            client.api("STREAM.CREATE.V", "'name':'V','subjects':['open.v.>']").succeeds();
            String next = JetStreamClient.API + "CONSUMER.MSG.NEXT.open:kept.q:d:g";
            try (RawStanClient before = new RawStanClient(client.port(), cluster.clusterId())) {
                RawSession old = session(before, "before");
                old.subscribe("open.kept", BridgeIT::inGroup).close();
                old.subscribe("open.v.a", BridgeIT::inGroup).close();
                old.publish("open.kept", "1", "2", "3", "4");
                old.close();
            }
            client.store("open.v.b", "open.v.a", "open.v.a", "open.v.b", "open.v.a");
            client.api("STREAM.MSG.DELETE.V", "'seq':3").succeeds();
            client.api("STREAM.MSG.DELETE.open:kept", "'seq':3").succeeds();
            List<JetStreamFrame> pulled = client.ask(next, "{'batch':2}").receives(1, 2);
            client.ack(pulled.get(0), "+ACK");
            client.ack(pulled.get(1), "-NAK");

            client.restartServer();

            try (RawStanClient after = new RawStanClient(client.port(), cluster.clusterId())) {
                RawSession resumed = session(after, "after");
                assertThat(sequences(resumed.subscribe("open.kept", BridgeIT::inGroup)
                                .take(2)))
                        .containsExactlyInAnyOrder(2L, 4L);
                assertThat(sequences(resumed.subscribe("open.kept", BridgeIT::fromStart)
                                .take(3)))
                        .containsExactly(1L, 2L, 4L);
                assertThat(sequences(
                                resumed.subscribe("open.v.a", BridgeIT::inGroup).take(2)))
                        .containsExactly(2L, 5L);
            }
        }
    }

    @Test
    void shouldShowAChannelInsideAStreamAsAView() throws IOException {
        js.api("STREAM.CREATE.VIEWED", "'name':'VIEWED','subjects':['open.viewed.>']")
                .succeeds();
        js.store("open.viewed.us", "open.viewed.eu", "open.viewed.us");
        RawSession client = session();
        client.publish("open.viewed.eu", "old");
        js.store("open.viewed.us");

        RawSubscription subscriber =
                client.subscribe("open.viewed.eu", options -> fromStart(options).setMaxInFlight(1));
        assertThat(subscriber.take().getSequence()).isEqualTo(2);
        subscriber.ack(2);
        subscriber.awaitNew("old");
        subscriber.ack(4);
        js.store("open.viewed.us", "open.viewed.eu");
        assertThat(subscriber.take().getSequence()).isEqualTo(7);
        js.api("STREAM.MSG.GET.VIEWED", "'seq':4").has("'message':{'subject':'open.viewed.eu'}");
    }
}
