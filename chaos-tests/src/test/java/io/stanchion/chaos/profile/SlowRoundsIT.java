package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.Installation;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fixed rounds that need a cluster of their own. Each takes up to two minutes on two cores, which is too long for {@link RoundMatrix#GATE}. */
@InSuite(Suite.FAILOVER)
class SlowRoundsIT {
    private static final int LIMIT_MINUTES = 8;

    @ParameterizedTest(name = "{0}")
    @CsvSource({"power-cut-all, 3", "kill-minority-of-five, 4"})
    @Timeout(value = LIMIT_MINUTES + 1, unit = TimeUnit.MINUTES)
    void shouldFindNothing(String fault, long seed) throws Exception {
        RoundPlan plan = RoundMatrix.round(seed, ClusterVariant.PLAIN, fault);
        Rounds.possible(List.of(plan), skipped -> Assumptions.abort(skipped.summary()));

        try (ChildProcess chaos = new ChildProcess(new ProcessBuilder(
                Installation.launcher().toString(),
                "chaos",
                "one",
                fault,
                "--seed=" + seed,
                "--report=target/chaos-report/slow"))) {
            assertThat(chaos.awaitExit(0, Duration.ofMinutes(LIMIT_MINUTES))).contains(fault + " passed");
        }
    }
}
