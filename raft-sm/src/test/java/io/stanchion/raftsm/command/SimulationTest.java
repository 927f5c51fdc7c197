package io.stanchion.raftsm.command;

import io.stanchion.raftsm.DeadLetterSimulation;
import io.stanchion.testkit.Seeds;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Random histories of the machine, one for each of the {@link Seeds}. This class takes a tenth of the seeds, and {@link LongSimulationTest} all. */
@Timeout(value = 15, unit = TimeUnit.MINUTES) // the subclass needs minutes of CPU time in the soak
class SimulationTest {
    private static final int SEEDS = 1000;
    private static final int JETSTREAM_SEEDS = 150;
    private static final int KEY_ORDER_SEEDS = 40;
    private static final int PAUSE_SEEDS = 100;
    private static final int BRIDGE_SEEDS = 20;
    private static final int BATCH_SEEDS = 20;
    private static final int DEAD_LETTER_SEEDS = 30;
    private static final int REMOTE_COPY_SEEDS = 20;
    private static final long PREFETCH_FOR_A_CLOSED_DURABLE = 7453586191606564581L;
    private static final long GAP_GROWS_AFTER_CONVERSION = 3278561460446378357L;

    @Test
    void shouldKeepItsPromisesWhateverHappens() {
        seeds(SEEDS, PREFETCH_FOR_A_CLOSED_DURABLE).forEach(seed -> run(seed, () -> new Simulation(seed).run()));
    }

    @Test
    void shouldKeepItsPromisesWhileDurablesArePaused() {
        seeds(PAUSE_SEEDS).forEach(seed -> run(seed, () -> new Simulation(seed).runWithPauses()));
    }

    @Test
    void shouldKeepThePromisesOfJetStreamConsumersWhateverHappens() {
        seeds(JETSTREAM_SEEDS).forEach(seed -> run(seed, () -> new JetStreamSimulation(seed).run()));
    }

    @Test
    void shouldKeepThePromisesOfBothProtocolsOnOneChannelWhateverHappens() {
        seeds(BRIDGE_SEEDS, GAP_GROWS_AFTER_CONVERSION)
                .forEach(seed -> run(seed, () -> new BridgeSimulation(seed).run()));
    }

    @Test
    void shouldKeepThePromisesOfBatchesAndCountersWhateverHappens() {
        seeds(BATCH_SEEDS).forEach(seed -> run(seed, () -> new BatchSimulation(seed).run()));
    }

    @Test
    void shouldCopyARemoteOriginOnceWhateverHappens() {
        seeds(REMOTE_COPY_SEEDS).forEach(seed -> run(seed, () -> new RemoteCopySimulation(seed).run()));
    }

    @Test
    void shouldKeepTheOrderOfEachKeyWhateverHappens() {
        seeds(KEY_ORDER_SEEDS).forEach(seed -> run(seed, () -> new KeyOrderSimulation(seed).run()));
    }

    @Test
    void shouldLoseNoDeadLetterWhateverHappens() {
        seeds(DEAD_LETTER_SEEDS).forEach(seed -> run(seed, () -> new DeadLetterSimulation(seed).run()));
    }

    LongStream seeds(int count, long... regressions) {
        return Seeds.of(count / 10, regressions);
    }

    private static void run(long seed, Runnable simulation) {
        try {
            simulation.run();
        } catch (AssertionError | RuntimeException e) {
            throw Seeds.failure(SimulationTest.class, seed, e);
        }
    }
}
