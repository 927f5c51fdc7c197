package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.ProxiedPeers;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.RawSubscription;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.systemtests.fixture.TestPorts;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Unacknowledged messages stay with their workers when the leader changes. With cumulative acks, any doubt would show as a repeat. */
@InSuite(Suite.FAILOVER)
@Execution(CONCURRENT)
class AckLeaseIT {
    private static final String ACCOUNTS = """
            jetstream { domain: hub }
            no_auth_user: a
            accounts {
              A { jetstream: enabled, users: [{user: a, password: p}]
                  exports: [{service: "$JS.API.CONSUMER.MSG.NEXT.S.C", response_type: stream}] }
              B { users: [{user: b, password: p}]
                  imports: [{service: {account: A, subject: "$JS.API.CONSUMER.MSG.NEXT.S.C"}, to: next}] }
            }
            """;

    /** How a worker reaches its node. */
    enum Path {
        DIRECT("a", JetStreamClient.NEXT),
        IMPORT("b", "next"),
        LEAF("a", "$JS.hub.API.CONSUMER.MSG.NEXT.S.C");

        final String user;
        final String next;

        Path(String user, String next) {
            this.user = user;
            this.next = next;
        }
    }

    private static void fetchTwoOfFive(JetStreamClient js) throws IOException {
        js.createStreamOfFive();
        js.createConsumer("'ack_policy':'all','ack_wait':" + nanos(600_000));
        js.pull(2).receives(1, 2);
    }

    private static void assertContinues(JetStreamClient js) throws IOException {
        eventually(() -> js.consumerInfo().has("'num_ack_pending':2,'delivered':{'consumer_seq':2}"));
        assertThat(js.pull(1).receives(3).get(0).deliveries()).isEqualTo(1);
    }

    @Test
    void shouldRepeatNothingInEitherProtocolAfterATransfer() throws IOException {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 3);
                JetStreamClient js = new JetStreamClient(
                        new JetStreamServer.Nodes(cluster),
                        cluster.awaitLeader().clientPort());
                RawStanClient stan = new RawStanClient(cluster.awaitFollower().clientPort(), cluster.clusterId())) {
            assertThat(stan.connect("worker").getError()).isEmpty();
            RawSession session = new RawSession(stan, "worker");
            RawSubscription worker = session.subscribe("jobs", options -> options.setAckWaitInSecs(600));
            session.publish("jobs", "long job");
            worker.take(1);
            fetchTwoOfFive(js);

            cluster.transfer(cluster.awaitFollower());

            assertContinues(js);
            session.publish("jobs", "marker");
            worker.awaitNew("marker");
        }
    }

    @Test
    void shouldRepeatNothingAfterARestartOfTheOnlyNode() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 1);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
            fetchTwoOfFive(js);

            TestNode node = cluster.awaitLeader();
            node.stop();
            cluster.restart(node);

            try (JetStreamClient second = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
                assertContinues(second);
            }
        }
    }

    @Test
    void shouldLeaveTheWorkerOfAFollowerItsMessagesWhenTheLeaderDies() throws IOException {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 3);
                JetStreamClient js = new JetStreamClient(
                        new JetStreamServer.Nodes(cluster),
                        cluster.awaitFollower().clientPort())) {
            fetchTwoOfFive(js);

            cluster.stopLeader();

            eventually(() -> js.consumerInfo().has("'num_ack_pending':2"));
            js.pull(1).receives(3);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRepeatOnlyWhatWasLostOnItsWayToTheNodeOfTheWorker(Path path) throws IOException {
        int leafPort = TestPorts.free().client();
        String ofWorker = "leafnodes { listen: '127.0.0.1:%d' }%n".formatted(leafPort);
        String remote = "leafnodes { remotes: [{ url: 'nats://a:p@127.0.0.1:%d' }] }%n".formatted(leafPort);
        TestCluster cluster = TestCluster.unstarted(
                index -> TestCluster.LONG_LOGIN_TIMEOUT + ACCOUNTS + (index == 2 ? ofWorker : ""),
                3,
                List.of(ProxiedPeers.LISTEN));
        try (ProxiedPeers network = new ProxiedPeers(cluster);
                cluster) {
            cluster.startAll();
            cluster.awaitReady();
            List<TestNode> nodes = cluster.nodes();
            cluster.transfer(nodes.get(1));
            try (TestCluster leaf = path == Path.LEAF ? TestCluster.startWith(remote, 1, List.of("id: leaf")) : null;
                    JetStreamClient admin = clientOf(cluster, nodes.get(0));
                    JetStreamClient monitor = clientOf(cluster, nodes.get(1));
                    JetStreamClient worker = leaf != null
                            ? clientOf(leaf, leaf.awaitLeader())
                            : new JetStreamClient(
                                    new JetStreamServer.Nodes(cluster),
                                    RawNatsClient.logIn(nodes.get(2).clientPort(), path.user, "p"))) {
                monitor.subscribe(">");
                admin.createStreamOfFive();
                admin.createConsumer("'max_deliver':1,'ack_wait':" + nanos(600_000));
                pull(worker, path).isDelivery(1, 1);
                cluster.transfer(nodes.get(0));
                JetStreamFrame second = pull(worker, path).isDelivery(2, 1);
                worker.ask(path.next, "5").receives(3, 4, 5);

                network.meshTo(nodes.get(2)).stall();
                admin.store("s.a", "s.a", "s.a");
                eventually(() -> admin.consumerInfo().has("'num_ack_pending':7"));
                admin.ack(second, "+ACK"); // answered when the log has all deliveries
                cluster.stopLeader();
                network.meshTo(nodes.get(2)).cut();
                network.healAll();
                cluster.awaitLeader();

                pull(worker, path).isDelivery(6, 2);
                pull(worker, path).isDelivery(7, 2);
            }
        }
    }

    private static JetStreamClient clientOf(TestCluster cluster, TestNode node) throws IOException {
        return new JetStreamClient(new JetStreamServer.Nodes(cluster), node.clientPort());
    }

    /** Pulls again after a status, as libraries do when the leader changes. */
    private static JetStreamFrame pull(JetStreamClient worker, Path path) {
        return await().pollInSameThread()
                .until(
                        () -> worker.request(path.next, "1"),
                        frame -> !frame.body().isEmpty());
    }

    @Test
    void shouldStopAndKeepTheLeasesWhenTheHandoverCannotCommit() throws IOException {
        TestCluster cluster = TestCluster.unstarted(index -> JetStreamServer.ENABLED, 3, List.of(ProxiedPeers.LISTEN));
        try (ProxiedPeers network = new ProxiedPeers(cluster);
                cluster) {
            cluster.startAll();
            cluster.awaitReady();
            TestNode leader = cluster.awaitLeader();
            try (JetStreamClient js = clientOf(cluster, cluster.awaitFollower())) {
                fetchTwoOfFive(js);
                cluster.nodes().stream()
                        .filter(node -> node != leader)
                        .forEach(node -> network.raftTo(node).stall());

                leader.stop();
                network.healAll();

                eventually(() -> js.consumerInfo().has("'num_ack_pending':2"));
                js.pull(1).receives(3);
            }
        }
    }
}
