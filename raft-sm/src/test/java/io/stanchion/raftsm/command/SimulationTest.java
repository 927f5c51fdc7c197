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
    private static final long IMPORT_SKIPS_SEQUENCES = 3691900214320407616L;
    private static final long ACK_AFTER_FAILOVER_AND_CLOSE = 5176542298811791730L;
    private static final long PREFETCH_FOR_A_CLOSED_DURABLE = 7453586191606564581L;
    private static final long DEAD_LETTER_OWED_AT_FAILOVER = 286986940426255501L;
    private static final long RESTORE_AFTER_FILTER_CHANGE = 1607828961479011424L;
    private static final long DELETION_BEFORE_READ = 226369361058073671L;
    private static final long RESENT_MESSAGE_FAILS_BEFORE_REPLY = 3375938588574157897L;
    private static final long GAP_GROWS_AFTER_CONVERSION = 3278561460446378357L;

    @Test
    void shouldKeepItsPromisesWhateverHappens() {
        Seeds.of(SEEDS, IMPORT_SKIPS_SEQUENCES, ACK_AFTER_FAILOVER_AND_CLOSE, PREFETCH_FOR_A_CLOSED_DURABLE)
                .forEach(seed -> run(seed, () -> new Simulation(seed).run()));
    }

    @Test
    void shouldKeepItsPromisesWhileDurablesArePaused() {
        Seeds.of(PAUSE_SEEDS).forEach(seed -> run(seed, () -> new Simulation(seed).runWithPauses()));
    }

    @Test
    void shouldKeepThePromisesOfJetStreamConsumersWhateverHappens() {
        Seeds.of(JETSTREAM_SEEDS, RESTORE_AFTER_FILTER_CHANGE, DELETION_BEFORE_READ)
                .forEach(seed -> run(seed, () -> new JetStreamSimulation(seed).run()));
    }

    @Test
    void shouldKeepThePromisesOfBothProtocolsOnOneChannelWhateverHappens() {
        Seeds.of(BRIDGE_SEEDS, DEAD_LETTER_OWED_AT_FAILOVER, GAP_GROWS_AFTER_CONVERSION)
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
        Seeds.of(DEAD_LETTER_SEEDS, RESENT_MESSAGE_FAILS_BEFORE_REPLY)
                .forEach(seed -> run(seed, () -> new DeadLetterSimulation(seed).run()));
    }

    static void run(long seed, Runnable simulation) {
        try {
            simulation.run();
        } catch (AssertionError | RuntimeException e) {
            throw Seeds.failure(SimulationTest.class, seed, e);
        }
    }
}
