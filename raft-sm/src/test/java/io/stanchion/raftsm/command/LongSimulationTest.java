package io.stanchion.raftsm.command;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.util.stream.LongStream;

/** Ten times as many histories as {@link SimulationTest} has time for. */
@InSuite(Suite.SIMULATION)
final class LongSimulationTest extends SimulationTest {
    @Override
    LongStream seeds(int count, long... regressions) {
        return Seeds.of(count, regressions);
    }
}
