package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.systemtests.fixture.JetStreamClient.nanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.RawSubscription;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Unacknowledged messages stay with their workers when the leader changes. With cumulative acks, any doubt would show as a repeat. */
@InSuite(Suite.FAILOVER)
@Execution(CONCURRENT)
class AckLeaseIT {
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
}
