package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.systemtests.streaming.PartitionNetwork.CLUSTER_ID;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An election in one partition does not delay the clients of another one. */
@InSuite(Suite.RESOURCES)
class PartitionLatencyIT extends PartitionTestBase {
    @Test
    void shouldNotPauseOnePartitionWhileTheOtherChangesItsLeaderDespiteForgedOverlaps() throws Exception {
        TestCluster orders = network.start(3, network.settings("orders"), "hb_interval: \"1s\"");
        TestNode bills = network.start(1, network.settings("bills"), "hb_interval: \"1s\"")
                .nodes()
                .get(0);
        StreamingConnection both = network.open("both");
        Received billed = subscribe(both, "bills", options());
        forgeOverlaps(network.connect());
        await().until(() -> bills.metrics().contains(OVERLAPS)
                && orders.awaitLeader().metrics().contains(OVERLAPS));
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<List<Long>> steady = new FutureTask<>(() -> connectPublishAndCloseUntil(isOver));
        new Thread(steady).start();

        for (int i = 0; i < 3; i++) {
            TestNode stopped = orders.stopLeader();
            await().until(() -> orders.awaitLeader().metrics().contains(OVERLAPS));
            publish(both, "orders", "after " + i);
            orders.restart(stopped);
            hearTwoChecksOf(orders.awaitLeader());
        }
        isOver.set(true);

        List<Long> millis = steady.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        billed.awaitTexts(
                IntStream.range(0, millis.size()).mapToObj(Integer::toString).toArray(String[]::new));
        assertThat(millis).as("an election takes 900 ms or more").allMatch(took -> took < 900);
        assertThat(orders.awaitLeader().storedMessages()).isEqualTo(3);
        assertThat(network.lost()).isEmpty();
    }

    /** Returns how long each round took, in milliseconds. */
    private List<Long> connectPublishAndCloseUntil(AtomicBoolean isOver) throws Exception {
        Connection through = network.connect();
        List<Long> millis = new ArrayList<>();
        while (!isOver.get()) {
            long start = System.nanoTime();
            try (StreamingConnection session = network.open("steady", through)) {
                publish(session, "bills", Integer.toString(millis.size()));
            }
            millis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        }
        return millis;
    }

    /** Answers every check with a conflict on channel x at server evil. */
    private static void forgeOverlaps(Connection attacker) {
        byte[] conflict = "\b\4\22\4evil\32\1x".getBytes(StandardCharsets.US_ASCII);
        attacker.createDispatcher(request -> attacker.publish(request.getReplyTo(), conflict))
                .subscribe("_STAN.part." + CLUSTER_ID);
    }

    /** By then the followers have taken over its list. */
    private void hearTwoChecksOf(TestNode leader) throws Exception {
        io.nats.client.Subscription checks = network.connect().subscribe("_STAN.part." + CLUSTER_ID);
        for (int heard = 0; heard < 2; ) {
            String check = new String(checks.nextMessage(TIMEOUT).getData(), StandardCharsets.ISO_8859_1);
            heard += check.contains(leader.id() + "@") ? 1 : 0;
        }
    }
}
