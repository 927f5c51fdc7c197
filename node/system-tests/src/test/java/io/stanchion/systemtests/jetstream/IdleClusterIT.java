package io.stanchion.systemtests.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A cluster without work polls for nothing more often than about once a second. */
@InSuite(Suite.RESOURCES)
class IdleClusterIT {
    private static final Duration WINDOW = Duration.ofSeconds(3);

    /** For three nodes. A poll every 100 ms would add 30. */
    private static final long WAKE_UPS_PER_SECOND_MAX = 50;

    @Test
    void shouldRarelyRunTimersWhileAPullWaitsAtAnIdleStream() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 3);
                JetStreamClient js = new JetStreamClient(
                        new JetStreamServer.Nodes(cluster),
                        cluster.awaitFollower().clientPort())) {
            js.createStream();
            js.createConsumer();
            JetStreamInbox waiting = js.pull(1);

            long before = timerWakeUps();
            long beganNanos = System.nanoTime();
            await().pollDelay(WINDOW).until(() -> true);
            double perSecond = (timerWakeUps() - before) * 1e9 / (System.nanoTime() - beganNanos);

            assertThat(perSecond).isPositive().isLessThan(WAKE_UPS_PER_SECOND_MAX);
            js.store("s.a");
            assertThat(waiting.next().subject()).isEqualTo("s.a");
        }
    }

    private static long timerWakeUps() {
        return Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .filter(thread -> thread.getThreadName().equals("node-timers"))
                .mapToLong(ThreadInfo::getWaitedCount)
                .sum();
    }
}
