package io.stanchion.raftsm;

import io.stanchion.testkit.Seeds;
import org.junit.jupiter.api.Test;

/** Random histories of the machine, one for each of the {@link Seeds}. */
final class SimulationTest {
    private static final int SEEDS = 1000;

    @Test
    void shouldKeepItsPromisesWhateverHappens() {
        Seeds.of(SEEDS).forEach(SimulationTest::run);
    }

    private static void run(long seed) {
        try {
            new Simulation(seed).run();
        } catch (AssertionError | RuntimeException e) {
            throw Seeds.failure(SimulationTest.class, seed, e);
        }
    }
}
