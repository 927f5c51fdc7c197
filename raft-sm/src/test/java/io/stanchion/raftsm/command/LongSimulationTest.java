package io.stanchion.raftsm.command;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ten times as many histories of NATS Streaming as {@link SimulationTest} has time for. */
@InSuite(Suite.STREAMING)
@Timeout(value = 15, unit = TimeUnit.MINUTES) // a minute of CPU time, and several in the soak
final class LongSimulationTest {
    private static final int SEEDS = 1000;

    @Test
    void shouldKeepItsPromisesWhateverHappens() {
        Seeds.of(SEEDS).forEach(seed -> SimulationTest.run(seed, () -> new Simulation(seed).run()));
    }
}
