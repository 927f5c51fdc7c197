package io.stanchion.systemtests.operations;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What an operator sees of streams and their consumers, through a node that follows. */
@InSuite(Suite.JETSTREAM)
class JetStreamAdminIT extends StreamOperatorTestBase {
    private static final String ACCOUNTS = TestCluster.LONG_LOGIN_TIMEOUT + """
            jetstream { domain: hub, expose: ["jobs"] }
            accounts {
              SHOP { jetstream: enabled, users: [{ user: shop, password: pw }] }
              $SYS { users: [{ user: admin, password: pw }] }
            }
            no_auth_user: shop
            """;

    @Override
    TestCluster newCluster() throws IOException {
        return TestCluster.startWith(ACCOUNTS, 3, List.of("account: SHOP"));
    }

    private void assertPrints(String expected, String... words) {
        eventually(() -> assertThat(Shell.run(follower, words).out().replaceAll("\\s+", " "))
                .containsPattern(expected));
    }

    @Test
    void shouldListAndExplainAConsumerThatHasReachedMaxAckPending() throws IOException {
        js.createConsumer("'max_ack_pending':2,'ack_wait':" + TimeUnit.HOURS.toNanos(1));
        assertPrints("is 5 messages behind; the oldest of them is .* old. No client pulls", "explain", "S");

        js.pull(5).receives(1, 2);
        assertPrints("SHOP/S 5 \\d+ B 1 5 .* ago 1 limits s.>", "streams");
        assertPrints("SHOP/S C 5 .* 2/2 .* 0 0 1 waiting pull", "consumers", "SHOP/S");
        assertPrints(
                "2 messages are delivered and not acknowledged.* That is its max_ack_pending",
                "explain",
                "SHOP/S",
                "C");
        assertThat(follower.page("/api/consumers?stream=S")
                        .at("/stream_consumers/0/unacknowledged_millis")
                        .asLong())
                .isBetween(1L, TimeUnit.HOURS.toMillis(1));
        assertThat(cluster.awaitLeader().metrics())
                .contains("stanchion_stream_consumer_lag_messages{account=\"SHOP\",consumer=\"C\",stream=\"S\"} 5.0");
        assertThat(follower.page("/api/cluster").findValues("published_messages"))
                .anyMatch(count -> count.asLong() >= 5);
        assertThat(follower.page("/api/cluster").findValues("delivered_messages"))
                .anyMatch(count -> count.asLong() >= 2);
    }

    @Test
    void shouldExplainAMessageThatIsRefusedUntilItsDeliveriesAreUsedUp() throws IOException {
        js.createConsumer("'max_deliver':4,'max_ack_pending':1,'filter_subject':'s.b'");
        JetStreamInbox inbox = js.pull(4);
        for (int i = 0; i < 3; i++) {
            js.ack(inbox.next(), "-NAK");
        }
        JetStreamFrame last = inbox.next();
        assertPrints("Message 2 was redelivered 3 times", "explain", "S", "C");

        js.ack(last, "-NAK");
        assertPrints("1 message has reached max_deliver, which is 4, .* the last is number 2", "explain", "S", "C");
    }

    @Test
    void shouldExplainAFilterThatMatchesNothing() throws IOException {
        js.createConsumer("'filter_subject':'s.c'");
        assertPrints("no stored message matches its filter s.c", "explain", "S", "C");
    }

    @Test
    void shouldExplainAPushConsumerThatIsNotBoundOrAwaitsFlowControl() throws IOException {
        for (int i = 0; i < 6; i++) {
            js.publish("s.a", "x".repeat(500_000)).succeeds();
        }
        js.createConsumer("'deliver_subject':'out','flow_control':true,'idle_heartbeat':" + TimeUnit.HOURS.toNanos(1));
        assertPrints("It is not bound", "explain", "S", "C");

        js.subscribe("out");
        assertPrints("until the client answers a flow control request", "explain", "S", "C");
    }

    @Test
    void shouldPurgeAndDeleteOnlyWhatIsConfirmed() throws IOException {
        js.createConsumer();
        assertPrints(
                "This deletes up to 2 of the 5 messages of stream SHOP/S",
                "purge-stream",
                "S",
                "--up-to",
                "2",
                "--dry-run");
        assertPrints(
                "This deletes consumer C of stream SHOP/S .* 5 messages behind",
                "delete-consumer",
                "S",
                "C",
                "--dry-run");
        assertThat(Shell.run(follower, "delete-stream", "S").status())
                .as("without a confirmation")
                .isEqualTo(1);
        assertThat(follower.post("/api/delete-stream", "{\"stream\": \"S\"}").statusCode())
                .as("without a login")
                .isEqualTo(403);
        js.assertState("'messages':5,'consumer_count':1");

        assertThat(Shell.run(follower, "purge-stream", "S", "--up-to", "2", "--yes")
                        .out())
                .isEqualTo("deleted 2 messages of stream SHOP/S");
        assertThat(Shell.run(follower, "delete-consumer", "S", "D", "--yes").err())
                .contains("consumer not found");
        assertThat(Shell.run(follower, "delete-consumer", "S", "C", "--yes").status())
                .isZero();
        js.assertState("'messages':3,'first_seq':3,'consumer_count':0");
        JetStreamInbox deletions = js.subscribe("$JS.EVENT.ADVISORY.STREAM.DELETED.S");
        js.streamInfo(); // the leader learns of the subscription
        assertThat(Shell.run(follower, "delete-stream", "SHOP/S", "--yes").out())
                .isEqualTo("deleted stream SHOP/S with 3 messages and 0 consumers");
        deletions.next().json().has("'stream':'S','action':'delete'");
        js.streamInfo().fails(404, 10059);
    }

    private List<String> peeked(String... options) {
        String[] words =
                Stream.concat(Stream.of("peek", "S"), Stream.of(options)).toArray(String[]::new);
        return Shell.run(follower, words)
                .out()
                .lines()
                .map(line -> line.split(" ", -1)[0])
                .filter(word -> !word.isEmpty())
                .toList();
    }

    @Test
    void shouldShowTheStoredMessagesOfAStreamWithoutTheDeletedOnes() throws IOException {
        js.publish("s.c", "six", "Color: red").has("'seq':6");
        js.deleteMessage(2).succeeds();
        js.deleteMessage(5).succeeds();

        assertPrints("^6 \\S+ \\S+ six subject: s.c header: Color: red$", "peek", "SHOP/S", "--count", "1");
        assertThat(peeked("--count", "3")).containsExactly("3", "4", "6");
        assertThat(peeked("--from", "2", "--count", "2")).containsExactly("3", "4");
        assertThat(peeked()).containsExactly("1", "3", "4", "6");
    }

    @Test
    void shouldLimitAStreamAndMoveItsConsumer() throws IOException {
        js.createConsumer();
        JetStreamInbox waiting = js.pull(10);
        waiting.receives(1, 2, 3, 4, 5);
        assertPrints("max_msgs deletes 2 messages at once", "limit-stream", "S", "--max-msgs", "3", "--dry-run");
        assertPrints(
                "This moves consumer C of stream SHOP/S to message 6",
                "move-consumer",
                "S",
                "C",
                "--to-end",
                "--dry-run");

        assertThat(Shell.run(follower, "limit-stream", "S", "--max-msgs", "3", "--max-age", "1h", "--yes")
                        .status())
                .isZero();
        js.streamInfo().has("'config':{'max_msgs':3,'subjects':['s.>']},'state':{'first_seq':3}");
        assertPrints("SHOP/S max_msgs 3 SHOP/S max_bytes unlimited SHOP/S max_age 1h", "limit-stream", "S");

        assertThat(Shell.run(follower, "move-consumer", "S", "C", "--to-time", "1h", "--yes")
                        .out())
                .matches("moved consumer C of stream SHOP/S from message \\d to message 3");
        waiting.next().hasStatus("409 Leadership Change");
        js.pull(3).receives(3, 4, 5);
    }

    @Test
    void shouldShowAnExposedChannelAndItsDurableAsAStreamAndAConsumer() throws Exception {
        try (StanClients clients = new StanClients(cluster, "shop")) {
            StreamingConnection session = clients.open("worker", follower);
            session.subscribe(
                            "jobs",
                            "pool",
                            message -> {},
                            ClusterTestBase.options().durableName("work").build())
                    .close();
            ClusterTestBase.publish(session, "jobs", "1", "2");
        }

        assertPrints("SHOP/\\S*jobs 2 \\d+ B 1 2 .* ago 1 limits jobs", "streams");
        String stream =
                follower.page("/api/consumers").at("/stream_consumers/0/stream").asText();
        assertPrints(
                "is 2 messages behind; the oldest of them is .* This stream is the channel jobs",
                "explain",
                "SHOP/" + stream);
    }

    @Test
    void shouldSayWhatWasMeant() throws IOException {
        js.createConsumer();
        assertThat(Shell.run(follower, "explain", "S", "c").err())
                .isEqualTo("stream S has no consumer \"c\"; did you mean \"C\"?");
        assertThat(Shell.run(follower, "durables", "S").err()).contains("there is no channel \"S\"", "S is a stream");
    }

    @Test
    void shouldAnswerTheSystemAccountAsNatsServerDoes() throws Exception {
        js.createConsumer();
        Options options = Options.builder()
                .server("nats://127.0.0.1:" + follower.clientPort())
                .userInfo("admin", "pw")
                .connectionTimeout(JetStreamClient.WAIT)
                .build();
        try (Connection operator = Nats.connect(options)) {
            request(operator, "$SYS.REQ.SERVER.PING.JSZ", "{'leader_only':true,'domain':'hub','consumer':true}")
                    .has("'server':{'name':'" + cluster.awaitLeader().id() + "','jetstream':true,'domain':'hub'}")
                    .has("'data':{'streams':1,'consumers':1,'messages':5,'meta_cluster':{'cluster_size':3}}");
            eventually(() -> assertThat(request(operator, "$SYS.REQ.ACCOUNT.SHOP.JSZ", "{'consumer':true}")
                            .json()
                            .at("/data/stream_detail/0/consumer_detail/0/num_pending")
                            .asInt())
                    .isEqualTo(5));
        }
    }

    private static JsonReply request(Connection operator, String subject, String json) throws InterruptedException {
        byte[] body = JsonReply.quoted(json).getBytes(UTF_8);
        return JsonReply.parse(
                new String(operator.request(subject, body, JetStreamClient.WAIT).getData(), UTF_8));
    }
}
