package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import org.junit.jupiter.api.Test;

@InSuite(Suite.JETSTREAM)
class JetStreamDiskFullIT {
    @Test
    void shouldRefuseOnlyPublishesWhileTheDiskIsNearlyFull() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 1);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
            TestNode node = cluster.awaitLeader();
            js.createStreamOfFive();
            js.createConsumer();

            node.setDiskFreeMin(1L << 60);
            eventually(() -> assertThat(node.health()).contains("nearly full"));

            js.publish("s.a", "x").fails(503, 10023);
            js.getMessage(5).succeeds();
            js.ack(js.pull(1).next(), "+ACK");
            js.assertAckFloor(1, 1);
            js.deleteMessage(3).succeeds();
            js.api("STREAM.PURGE.S", "'keep':1").has("'purged':3");
            js.assertState("'messages':1,'last_seq':5");
            js.api("CONSUMER.DELETE.S.C").succeeds();
            js.api("STREAM.DELETE.S").succeeds();

            node.setDiskFreeMin(0);
            node.awaitReady();
            js.createStreamOfFive();
        }
    }
}
