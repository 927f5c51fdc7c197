package io.stanchion.raftsm.command;

import io.stanchion.raftsm.DeadLetterSimulation;
import io.stanchion.testkit.Seeds;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Random histories of the machine, one for each of the {@link Seeds}. */
@Timeout(value = 15, unit = TimeUnit.MINUTES) // half a minute of CPU time, and more in the soak
final class SimulationTest {
    private static final int SEEDS = 100;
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
        Seeds.of(SEEDS, PREFETCH_FOR_A_CLOSED_DURABLE).forEach(seed -> run(seed, () -> new Simulation(seed).run()));
    }

    @Test
    void shouldKeepItsPromisesWhileDurablesArePaused() {
        Seeds.of(PAUSE_SEEDS).forEach(seed -> run(seed, () -> new Simulation(seed).runWithPauses()));
    }

    @Test
    void shouldKeepThePromisesOfJetStreamConsumersWhateverHappens() {
        Seeds.of(JETSTREAM_SEEDS).forEach(seed -> run(seed, () -> new JetStreamSimulation(seed).run()));
    }

    @Test
    void shouldKeepThePromisesOfBothProtocolsOnOneChannelWhateverHappens() {
        Seeds.of(BRIDGE_SEEDS, GAP_GROWS_AFTER_CONVERSION)
                .forEach(seed -> run(seed, () -> new BridgeSimulation(seed).run()));
    }

    @Test
    void shouldKeepThePromisesOfBatchesAndCountersWhateverHappens() {
        Seeds.of(BATCH_SEEDS).forEach(seed -> run(seed, () -> new BatchSimulation(seed).run()));
    }

    @Test
    void shouldCopyARemoteOriginOnceWhateverHappens() {
        Seeds.of(REMOTE_COPY_SEEDS).forEach(seed -> run(seed, () -> new RemoteCopySimulation(seed).run()));
    }

    @Test
    void shouldKeepTheOrderOfEachKeyWhateverHappens() {
        Seeds.of(KEY_ORDER_SEEDS).forEach(seed -> run(seed, () -> new KeyOrderSimulation(seed).run()));
    }

    @Test
    void shouldLoseNoDeadLetterWhateverHappens() {
        Seeds.of(DEAD_LETTER_SEEDS).forEach(seed -> run(seed, () -> new DeadLetterSimulation(seed).run()));
    }

    static void run(long seed, Runnable simulation) {
        try {
            simulation.run();
        } catch (AssertionError | RuntimeException e) {
            throw Seeds.failure(SimulationTest.class, seed, e);
        }
    }
}
