package io.stanchion.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import org.junit.jupiter.api.Test;

/** Three nodes that all may found a cluster form exactly one. */
@InSuite(Suite.MODES)
class BootstrapIT extends AutoConfigurationTestBase {
    @Test
    void shouldFormOneClusterOfSeveralFoundersAndTakeBackANodeThatLostItsDisk() throws Exception {
        for (Node node : nodes) {
            node.start(FOUNDER + ", " + THREE, a, b, c);
        }
        awaitCluster(a, b, c);
        publish(b);
        String lostId = a.id();

        a.kill();
        a.loseDisk();
        a.start(SLOW_FOUNDER); // without routes: the members have to call it

        awaitCluster(a, b, c);
        assertThat(a.id()).isNotEqualTo(lostId);
        awaitMessages(1, a);
    }
}
