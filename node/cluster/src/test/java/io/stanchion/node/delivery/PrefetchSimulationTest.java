package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static io.stanchion.node.delivery.SimulatedSubscriber.CHANNEL;
import static io.stanchion.node.delivery.SimulatedSubscriber.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.raft.TestPublication;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.testkit.Seeds;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * Random histories of a subscriber with a small window, whose messages go through a prefetch buffer at its gateway. A message that it has
 * seen comes again only with the redelivered flag, and every message arrives in the end.
 */
class PrefetchSimulationTest {
    private static final int SEEDS = 60;
    private static final int STEPS = 2_000;
    private static final int BACKLOG_MAX = 100;

    @Test
    void shouldFlagEveryRepeatedMessageWhateverHappens() {
        long prefetchFrames = Seeds.of(SEEDS).map(PrefetchSimulationTest::run).sum();

        assertThat(prefetchFrames).as("frames sent to buffers").isPositive();
    }

    @Test
    void shouldNotWaitForAckDeadlinesWhenTheSubscriberLeavesAHalfOpenConnection() {
        for (int seed = 1; seed <= 6; seed++) {
            History history = new History(seed);
            history.subscriber.omitsOneIn = 0;
            history.stepUntil(() -> false);
            history.publish(BACKLOG_MAX);
            history.stepUntil(() -> history.subscriber.seen() > 0);

            history.subscriber.moveUnnoticed();
            history.stepUntil(() -> history.subscriber.seen() == BACKLOG_MAX);

            assertThat(history.subscriber.seen()).as("seed %d", seed).isEqualTo(BACKLOG_MAX);
        }
    }

    private static long run(long seed) {
        try {
            return new History(seed).run();
        } catch (AssertionError | RuntimeException e) {
            throw Seeds.failure(PrefetchSimulationTest.class, seed, e);
        }
    }

    private static final class History {
        private final Random random;
        private final SimulatedCluster cluster;
        private final SimulatedSubscriber subscriber;
        private int published;

        History(long seed) {
            random = new Random(new Random(seed).nextLong());
            cluster = new SimulatedCluster(random);
            OpenSessionProto.Builder open =
                    OpenSessionProto.newBuilder().setClientId(CLIENT).setHeartbeatInbox("heartbeats");
            cluster.machine.append(
                    CHANNEL, CommandProto.newBuilder().setOpenSession(open).build(), reply -> {});
            subscriber = new SimulatedSubscriber(cluster, random, pick(List.of(1, 2, 4, 16)), pick(List.of(1, 3, 30)));
            subscriber.omitsOneIn = pick(List.of(0, 0, 20, 200));
        }

        /** Returns how many frames were sent to prefetch buffers. */
        long run() {
            List<Runnable> faults = new SimulatedFaults(cluster, List.of(subscriber), random).someKinds();
            int stepsPerFault = pick(List.of(20, 60, 200));
            int stepsPerBurst = pick(List.of(10, 40, 200));
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(stepsPerBurst) == 0 && published - subscriber.seen() < BACKLOG_MAX) {
                    publish(random.nextInt(1, 40));
                }
                if (!faults.isEmpty() && random.nextInt(stepsPerFault) == 0) {
                    pick(faults).run();
                }
                step(random.nextInt(5) == 0 ? 100 * MILLI : random.nextLong(5 * MILLI));
            }
            subscriber.omitsOneIn = 0;
            long end = cluster.now + 600 * SECOND;
            while (subscriber.seen() < published && cluster.now < end) {
                step(50 * MILLI);
            }
            assertThat(subscriber.seen()).as("messages that have arrived").isEqualTo(published);
            return cluster.prefetchFrames;
        }

        private void publish(int count) {
            for (int i = 0; i < count; i++) {
                cluster.machine.publish(new TestPublication(CHANNEL, CLIENT, "m" + ++published));
            }
        }

        /** For two seconds at most. */
        private void stepUntil(BooleanSupplier condition) {
            for (int step = 0; step < STEPS && !condition.getAsBoolean(); step++) {
                step(MILLI);
            }
        }

        private void step(long nanos) {
            cluster.step(nanos);
            subscriber.step();
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
