package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.systemtests.streaming.PartitionNetwork.CLUSTER_ID;
import static io.stanchion.systemtests.streaming.PartitionNetwork.list;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.google.protobuf.ByteString;
import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.stanchion.node.cli.command.ImportCommand;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.PingResponse;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.RawNatsClient.RawMessage;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import picocli.CommandLine;

/** Partitions on the real nats-server, beside each other and beside the real nats-streaming-server. */
@InSuite(Suite.MODES)
@Execution(CONCURRENT)
class PartitioningIT extends PartitionTestBase {
    private static final String OLD_READY = "Streaming Server is ready";

    @Test
    void shouldWorkBesideAPartitionOfTheOldServerAndRefuseOverlapsInBothDirections() throws Exception {
        network.keep(network.startOld(network.settings("old.>"))).awaitOutput(OLD_READY);
        assertThatThrownBy(() -> network.start(1, network.settings("old.x", "other")))
                .hasStackTraceContaining("channel \"old.x\" causes conflict with channels on server")
                .hasStackTraceContaining("change store_limits.channels");
        TestNode ours = network.start(1, network.settings("new.*")).nodes().get(0);
        try (ChildProcess overlapping = network.startOld(network.settings("*.x.y", "new.x"))) {
            assertThat(overlapping.awaitExit(1, TIMEOUT)).contains("causes conflict with channels on server");
        }

        for (String text : List.of("first session", "second session")) {
            try (StreamingConnection session = network.open("alice")) {
                for (String channel : List.of("old.a", "new.a")) {
                    Received received = new Received();
                    Subscription durable = subscribe(
                            session,
                            channel,
                            received,
                            options().durableName("d").manualAcks());
                    publish(session, channel, text);
                    received.awaitTexts(text);
                    received.ackAll();
                    durable.close();
                }
            }
        }
        assertThat(ours.storedMessages()).isEqualTo(2);
        assertThat(network.lost()).isEmpty();
    }

    @Test
    void shouldAddAndRemoveChannelsAtAReloadButNotThoseOfAnotherPartition() throws Exception {
        TestNode first = network.start(1, network.settings("a", "b")).nodes().get(0);
        TestNode second = network.start(1, network.settings("z")).nodes().get(0);
        StreamingConnection publisher = network.open("publisher");
        subscribe(network.open("subscriber"), "b", options());
        publish(publisher, "b", "stays");

        second.reload(text -> text.replace(list("z"), list("z", "b")));
        await().until(() -> second.metrics().contains(OVERLAPS));
        publish(publisher, "z", "1");
        publish(publisher, "b", "stays too");

        first.reload(text -> text.replace(list("a", "b"), list("a")));
        await().until(() -> network.lost().contains("subscriber"));
        second.reload(text -> text);
        await().until(() -> !second.metrics().contains(OVERLAPS));
        Received moved = subscribe(publisher, "b", options().deliverAllAvailable());
        publish(publisher, "b", "moved");

        moved.awaitTexts("moved");
        assertThat(first.storedMessages()).isEqualTo(2);
        assertThat(second.storedMessages()).isEqualTo(2);
        assertThat(network.lost()).containsExactly("subscriber");
    }

    @Test
    void shouldSubscribeInTheNewSessionOfAClientThatRestartedWhileThePartitionWasDown() throws Exception {
        TestCluster first = network.start(1, network.settings("a"));
        network.start(1, network.settings("z"));
        Connection crashing = network.connect();
        subscribe(network.open("alice", crashing), "a", options().durableName("d"));
        first.stopLeader();
        crashing.close();
        StreamingConnection alice = network.open("alice");
        first.restart(first.nodes().get(0));

        Received resumed = subscribe(alice, "a", options().durableName("d"));
        publish(alice, "a", "1");

        resumed.awaitTexts("1");
    }

    @Test
    void shouldEndOnlyTheClientThatNeedsASessionWhichOnlyTheOldServerKnows() throws Exception {
        network.keep(network.startOld(network.settings("old"))).awaitOutput(OLD_READY);
        StreamingConnection bystander = network.open("bystander");
        RawStanClient user = network.keep(new RawStanClient(network.port(), CLUSTER_ID));
        user.connect("user");
        network.start(1, network.settings("new"));

        ByteString connId = ByteString.copyFromUtf8("conn-user");
        PubMsg message = PubMsg.newBuilder()
                .setClientId("user")
                .setConnId(connId)
                .setGuid("1")
                .setSubject("new")
                .build();
        assertThat(user.publish("new", message).getError()).isEqualTo(StanErrors.INVALID_PUBLISH);
        String inbox = user.newInbox();
        BlockingQueue<RawMessage> pongs = user.nats().subscribe(inbox);
        user.nats()
                .publish(
                        user.discoverSubject() + ".pings",
                        inbox,
                        Ping.newBuilder().setConnId(connId).build().toByteArray());
        assertThat(List.of(RawNatsClient.take(pongs, "a response"), RawNatsClient.take(pongs, "another response")))
                .extracting(pong -> PingResponse.parseFrom(pong.payload()).getError())
                .containsExactlyInAnyOrder("", StanErrors.REPLACED);

        publish(bystander, "old", "1");
        assertThat(network.lost()).isEmpty();
    }

    @Test
    void shouldNotStartBesideAServerThatIsNotPartitioned() throws Exception {
        network.keep(network.startOld(network.settings().subList(0, 1))).awaitOutput(OLD_READY);

        assertThatThrownBy(() -> network.start(1, network.settings("a.>")))
                .hasStackTraceContaining(
                        "channel \"a.>\" is served by a server with the same cluster ID that is not partitioned");
    }

    @Test
    void shouldTakeOverOnePartitionOfTheOldServerWhileTheOtherKeepsServing() throws Exception {
        String monitor = Integer.toString(LoopbackPorts.free(1));
        network.keep(network.startOld(network.settings("bills"))).awaitOutput(OLD_READY);
        TestCluster orders = network.start(3, network.settings("orders"), TestCluster.WAIT_FOR_IMPORT);
        TestNode node = orders.awaitLeader();
        StreamingConnection bystander;
        try (ChildProcess old = network.startOld(network.settings("orders"), "-a", "127.0.0.1", "-m", monitor)) {
            old.awaitOutput(OLD_READY);
            bystander = network.open("bystander");
            try (StreamingConnection alice = network.open("alice")) {
                subscribe(alice, "orders", new Received(), options().durableName("d"))
                        .close();
                publish(alice, "orders", "1", "2");
            }
            StringWriter out = new StringWriter();
            String arguments =
                    "--from %s --monitor http://127.0.0.1:%s --finish --ignore-clients --keep-waiting --peer 127.0.0.1:%d"
                            .formatted(network.url(), monitor, node.peerPort());
            int status = new CommandLine(new ImportCommand())
                    .setOut(new PrintWriter(out))
                    .execute(arguments.split(" ", -1));
            assertThat(status).as(out.toString()).isZero();
            assertThat(Shell.run(node, "open", "--yes").err()).contains("stop the old server");
        }
        assertThat(Shell.run(node, "open", "--yes").status()).isZero();
        orders.awaitReady();

        StreamingConnection alice = network.open("alice");
        publish(alice, "orders", "3");
        subscribe(alice, "orders", options().durableName("d")).awaitTexts("1", "2", "3");
        publish(bystander, "bills", "1");
        assertThat(network.lost()).isEmpty();
    }

    @Test
    void shouldRefuseOtherChannelsWithoutAnExternalNatsServer() throws Exception {
        TestCluster alone = network.start(3, List.of("partitioning: true", list("a.*")));
        StreamingConnection session = network.keep(new StanClients(alone)).open("alice", alone.awaitFollower());

        publish(session, "a.b", "1");
        assertThatThrownBy(() -> publish(session, "b", "1")).hasMessageContaining("not in this partition");
        assertThatThrownBy(() -> subscribe(session, "b", options())).hasMessageContaining("not in this partition");
    }

    @Test
    void shouldNotJoinAnotherPartitionThatHasTheSameSecret() throws Exception {
        String silent = "[\"127.0.0.1:" + LoopbackPorts.free(1) + "\"]";
        String founder = "cluster { bootstrap: true, bootstrap_expect: 1, secret: \"known to both partitions\","
                + " seeds: " + silent + ", bootstrap_without: " + silent + " }";
        TestNode first =
                network.start(1, network.settings("a"), founder).nodes().get(0);
        TestNode second =
                network.start(1, network.settings("z"), founder).nodes().get(0);

        StreamingConnection session = network.open("alice");
        publish(session, "a", "1");
        publish(session, "z", "1", "2");

        assertThat(first.storedMessages()).isEqualTo(1);
        assertThat(second.storedMessages()).isEqualTo(2);
    }
}
