package io.stanchion.systemtests.moving;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.RawSubscription.sequences;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.stanchion.node.cli.command.CommandTree;
import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.RawSubscription;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Exposed channels and views as an operator meets them. The clients are in another account than the home account, on a node that follows. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@InSuite(Suite.JETSTREAM)
class BridgeOperationsIT {
    private static final String ACCOUNTS = TestCluster.LONG_LOGIN_TIMEOUT + """
            jetstream { expose: ["LAB/open.>"] }
            accounts {
              SHOP { jetstream: enabled, users: [{ user: shop, password: pw }] }
              LAB { jetstream: enabled, users: [{ user: lab, password: pw }] }
            }
            no_auth_user: lab
            """;
    private static final List<String> STREAMING =
            List.of("account: SHOP", "more_accounts: [LAB]", "dead_letters: [{ durable: poison, max_deliveries: 2 }]");

    private TestCluster cluster;
    private TestNode follower;
    private JetStreamClient js;
    private RawStanClient stan;
    private RawSession old;

    @BeforeAll
    void start() throws IOException {
        cluster = TestCluster.startWith(ACCOUNTS, 3, STREAMING);
        js = new JetStreamClient(new JetStreamServer.Nodes(cluster));
        follower = cluster.nodes().stream()
                .filter(node -> node.clientPort() == js.port())
                .findFirst()
                .orElseThrow();
        stan = new RawStanClient(follower.clientPort(), cluster.clusterId());
        assertThat(stan.connect("old").getError()).isEmpty();
        old = new RawSession(stan, "old");
    }

    @AfterAll
    void stop() throws IOException {
        stan.close();
        js.close();
        cluster.close();
    }

    private static SubscriptionRequest.Builder fromStart(SubscriptionRequest.Builder options) {
        return options.setStartPosition(StartPosition.First).setAckWaitInSecs(3600);
    }

    private JetStreamInbox pull(String consumer) throws IOException {
        return js.ask(JetStreamClient.API + "CONSUMER.MSG.NEXT." + consumer, "{'batch':10}");
    }

    @Test
    void shouldPeekMoveAndExportAroundGaps() throws Exception {
        old.publish("open.gaps", "one", "two", "three", "four", "five");
        old.subscribe("open.gaps", options -> options.setDurableName("d")).close();
        eventually(() -> js.api("STREAM.MSG.DELETE.open:gaps", "'seq':2").succeeds());
        js.api("STREAM.MSG.DELETE.open:gaps", "'seq':5").succeeds();

        assertThat(Shell.run(follower, "peek", "LAB/open.gaps", "--count", "3").out())
                .contains("one", "three", "four")
                .doesNotContain("two", "five");
        assertThat(Shell.run(follower, "move-durable", "--yes", "LAB/open.gaps", "d", "--to-start")
                        .status())
                .isZero();
        pull("open:gaps.old:d").receives(1, 3, 4);

        TestDatabase target = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        StringWriter out = new StringWriter();
        int status = CommandTree.create()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(
                        "export",
                        "--sql",
                        target.source(),
                        "--account=LAB",
                        "-c",
                        cluster.awaitLeader().file().toString());
        assertThat(status).as("%s", out).isZero();
        assertThat(
                        target.count(
                                "Messages m JOIN Channels c ON m.id = c.id WHERE c.name = 'open.gaps' AND m.seq IN (1, 3, 4, 5)"))
                .isEqualTo(4);
        assertThat(target.count("Messages m JOIN Channels c ON m.id = c.id WHERE c.name = 'open.gaps'"))
                .isEqualTo(4);

        assertThat(Shell.run(follower, "delete-channel", "--yes", "LAB/open.gaps")
                        .err())
                .contains("JetStream uses channel");
        assertThat(Shell.run(follower, "delete-channel", "--yes", "LAB/open.gaps", "--force")
                        .status())
                .isZero();
        js.api("STREAM.INFO.open:gaps").fails(404, 10059);
    }

    @Test
    void shouldMakeADeadLetterOfAMessageThatPullsRefuse() throws IOException {
        old.subscribe("open.jobs", options -> options.setDurableName("poison").setQGroup("g"))
                .close();
        eventually(() -> js.publish("open.jobs", "bad", "Color: red").succeeds());
        JetStreamInbox pulls = pull("open:jobs.q:poison:g");

        js.ack(pulls.next(), "-NAK");
        js.ack(pulls.next(), "-NAK");

        MsgProto letter =
                old.subscribe("dead.open.jobs", BridgeOperationsIT::fromStart).take();
        assertThat(letter.getData().toStringUtf8()).isEqualTo("bad");
        assertThat(letter.getReply()).contains("\"deliveries\":2", "\"queue\":\"g\"");
    }

    @Test
    void shouldServeAViewAndItsDeadLettersUnderANewLeader() throws IOException {
        js.api("STREAM.CREATE.V", "'name':'V','subjects':['open.v.>']").succeeds();
        js.store("open.v.b", "open.v.a", "open.v.b", "open.v.a", "open.v.b");
        RawSubscription reader = old.subscribe(
                "open.v.a", options -> fromStart(options).setDurableName("d").setMaxInFlight(1));
        assertThat(reader.take().getSequence()).isEqualTo(2);
        reader.ack(2);
        assertThat(reader.take().getSequence()).isEqualTo(4);

        cluster.transfer(cluster.nodes().stream()
                .filter(node -> node != follower && !node.isLeader())
                .findFirst()
                .orElseThrow());
        js.store("open.v.b", "open.v.a");
        reader.ack(4);
        reader.skipRedeliveriesUpTo(4);
        assertThat(reader.take().getSequence()).isEqualTo(7);

        old.subscribe(
                "open.v.a",
                options -> fromStart(options).setDurableName("poison").setAckWaitInSecs(1));
        List<MsgProto> letters =
                old.subscribe("dead.open.v.a", BridgeOperationsIT::fromStart).take(3);
        assertThat(sequences(letters)).containsExactly(1L, 2L, 3L);
        for (int sequence : List.of(2, 4, 7)) {
            assertThat(letters).anyMatch(letter -> letter.getReply().contains("\"sequence\":" + sequence + ","));
        }
        assertThat(Shell.run(follower, "peek", "LAB/open.v.a").err()).contains("view of the JetStream stream V");
    }

    @Test
    void shouldFollowAReloadOfTheExposedChannels() throws Exception {
        old.publish("later", "one");
        js.api("STREAM.INFO.later").fails(404, 10059);

        for (TestNode node : cluster.nodes()) {
            node.reload(text -> text.replace("expose: [", "expose: [\"LAB/later\", "));
        }
        eventually(() -> js.publish("later", "two").has("'seq':2"));

        for (TestNode node : cluster.nodes()) {
            node.reload(text -> text.replace("\"LAB/later\", ", ""));
        }
        eventually(() -> js.api("STREAM.INFO.later").fails(404, 10059));
        old.subscribe("later", BridgeOperationsIT::fromStart).awaitNew("one", "two");
    }

    @Test
    void shouldCreateAChannelForAPublishUnlessItsSubjectHasAResponder() throws Exception {
        Connection plain = NatsConnections.open("nats://127.0.0.1:" + follower.clientPort());
        try {
            plain.subscribe("open.>");
            plain.createDispatcher(request -> plain.publish(request.getReplyTo(), new byte[0]))
                    .subscribe("open.service.*");
            eventually(() -> js.publish("open.new", "first").succeeds());
            assertThat(plain.request("open.service.a", new byte[0], Timeouts.TIMEOUT)
                            .getData())
                    .isEmpty();
            assertThat(plain.jetStream().publish("open.watched", new byte[0]).getStream())
                    .isEqualTo("open:watched");
        } finally {
            plain.close();
        }
        js.api("STREAM.INFO.open:service:a").fails(404, 10059);
        assertThat(old.subscribe("open.new", BridgeOperationsIT::fromStart)
                        .take()
                        .getData()
                        .toStringUtf8())
                .isEqualTo("first");
    }

    @Test
    void shouldConvertAChannelIntoAStreamThatCanBeCopied() throws IOException {
        old.publish("open.done", "one", "two", "three", "four");
        RawSubscription worker =
                old.subscribe("open.done", options -> fromStart(options).setDurableName("d"));
        worker.take(4);
        worker.ack(1);
        assertThat(Shell.run(follower, "convert-channel", "--yes", "LAB/open.done")
                        .err())
                .contains("stop them first");
        worker.close();
        assertThat(Shell.run(follower, "convert-channel", "--dry-run", "LAB/open.done")
                        .out())
                .contains("permanently");
        assertThat(Shell.run(follower, "convert-channel", "--yes", "LAB/open.done")
                        .out())
                .contains("into stream open:done");

        js.api("STREAM.MSG.DELETE.open:done", "'seq':3").succeeds();
        old.publish("open.done", "five");
        JetStreamInbox rest = pull("open:done.old:d");
        rest.next().isDelivery(2, 2);
        rest.next().isDelivery(4, 2);
        rest.receives(5);
        js.api("STREAM.CREATE.COPY", "'name':'COPY','mirror':{'name':'open:done'}")
                .succeeds();
        js.api(
                        "CONSUMER.CREATE.COPY.c",
                        "'stream_name':'COPY','config':{'durable_name':'c','ack_policy':'explicit','filter_subject':'open.done'}")
                .succeeds();
        pull("COPY.c").receives(1, 2, 4, 5);
        assertThat(sequences(old.subscribe("open.done", BridgeOperationsIT::fromStart)
                        .take(4)))
                .containsExactly(1L, 2L, 4L, 5L);
    }
}
