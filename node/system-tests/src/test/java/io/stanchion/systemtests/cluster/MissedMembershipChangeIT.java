package io.stanchion.systemtests.cluster;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node c is down while the cluster grows to five. Then the two nodes that it knows die. */
@InSuite(Suite.RECOVERY)
class MissedMembershipChangeIT extends AutoConfigurationTestBase {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldServeWithAMajorityOfWhichOneNodeHasNeverHeardOfTheOthers(boolean hasPeers) throws Exception {
        for (Node node : nodes) {
            if (hasPeers) {
                node.startWithPeers("");
            } else {
                node.start(FOUNDER, a, b, c);
            }
        }
        awaitReady(a, b, c);
        publish(c);
        c.kill();
        Node d = new Node();
        Node e = new Node();
        d.start("", a);
        e.start("", a);
        awaitReady(d, e);
        publish(a);
        awaitMessages(2, d, e);
        a.kill();
        b.kill();

        c.launch();

        awaitReady(c, d, e);
        publish(c);
        awaitMessages(3, c, d, e);
    }
}
