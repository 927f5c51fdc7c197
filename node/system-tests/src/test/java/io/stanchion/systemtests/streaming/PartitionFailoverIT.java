package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import org.junit.jupiter.api.Test;

/** One partition serves while the cluster of another one has no leader. */
@InSuite(Suite.MODES)
class PartitionFailoverIT extends PartitionTestBase {
    @Test
    void shouldServeTheClientsOfOnePartitionWhileAnotherHasNoLeader() throws Exception {
        TestCluster orders = network.start(3, network.settings("orders.>"));
        StreamingConnection early = network.open("early"); // before the second partition exists
        TestNode bills = network.start(1, network.settings("bills")).nodes().get(0);
        Received ordered = new Received();
        early.subscribe(
                "orders.de", "workers", ordered, options().durableName("d").build());
        Received billed = new Received();
        early.subscribe("bills", "workers", billed, options().durableName("d").build());
        publish(early, "orders.de", "before");
        ordered.awaitTexts("before");
        await().until(() -> pendingOf(orders.awaitLeader(), "orders.de") == 0);

        TestNode follower = orders.awaitFollower();
        TestNode leader = orders.stopLeader();
        follower.stopAbruptly(); // so that there is certainly no leader during the next steps
        publish(early, "bills", "1");
        StreamingConnection late = network.open("late");
        StreamingConnection leaving = network.open("leaving");
        publish(late, "bills", "2");
        assertThatThrownBy(() -> network.open("late")).hasMessage("stan: clientID already registered");
        billed.awaitTexts("1", "2");
        orders.restart(leader);

        await().until(() -> clientsOf(orders.awaitLeader()).contains("leaving")); // found at its ping
        publish(late, "orders.de", "after");
        ordered.awaitTextsOnceOrMore("before", "after");
        leaving.close();
        publish(early, "bills", "3");
        billed.awaitTexts("1", "2", "3");
        await().until(() -> pendingOf(bills, "bills") == 0 && pendingOf(orders.awaitLeader(), "orders.de") == 0);
        assertThat(bills.storedMessages()).isEqualTo(3);
        assertThat(network.lost()).isEmpty();
    }
}
