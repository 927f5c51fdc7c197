package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.Installation;
import io.stanchion.testkit.ChildProcess;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/** Runs {@code stanchion chaos ci}. Rounds with findings leave their histories in {@code target/chaos-report}. */
class ChaosIT {
    private static final int LIMIT_MINUTES = 15;

    /** The run leaves out the faults that this machine cannot inject. They are reported as skipped tests. */
    @TestFactory
    @Timeout(value = LIMIT_MINUTES + 1, unit = TimeUnit.MINUTES)
    Stream<DynamicTest> shouldFindNothingInTheFixedRounds() throws Exception {
        String output;
        try (ChildProcess chaos = new ChildProcess(new ProcessBuilder(
                Installation.launcher().toString(), "chaos", "ci", "--report", "target/chaos-report/ci"))) {
            output = chaos.awaitExit(0, Duration.ofMinutes(LIMIT_MINUTES));
        }
        System.out.print(output);
        return RoundMatrix.GATE.stream()
                .flatMap(round -> round.names().stream())
                .map(fault -> DynamicTest.dynamicTest(fault, () -> {
                    String skipped = fault + " skipped: ";
                    output.lines()
                            .filter(line -> line.startsWith(skipped))
                            .forEach(line -> Assumptions.abort(line.substring(skipped.length())));
                    assertThat(output).contains(" " + fault + " passed");
                }));
    }
}
