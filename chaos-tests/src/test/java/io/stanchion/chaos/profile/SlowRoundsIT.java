package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.Installation;
import io.stanchion.chaos.cluster.JvmProfile;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fixed rounds that take up to two minutes each on two cores, which is too long for {@link RoundMatrix#GATE}. */
@InSuite(Suite.FAILOVER)
class SlowRoundsIT {
    private static final int LIMIT_MINUTES = 8;

    /** A fault that has failed in the soak is added here. The starvation comes last because it loses no requests, so no timeout is awaited. */
    static List<RoundPlan> rounds() {
        return List.of(
                RoundMatrix.round(
                        1990578931,
                        new ClusterVariant(true, JvmProfile.QUICK),
                        // Messages for the subscribers of a frozen node became dead letters.
                        "pause-leader",
                        "kill-leader",
                        "partition-leader",
                        // A subscriber with a window of one got prefetched messages twice, without the flag.
                        "cpu-starvation-follower"),
                RoundMatrix.round(3, ClusterVariant.PLAIN, "power-cut-all", "one-dead-and-reset"),
                RoundMatrix.round(4, ClusterVariant.PLAIN, "kill-minority-of-five"));
    }

    /** The run leaves out the faults that this machine cannot inject. The test then checks the others, and is reported as skipped. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("rounds")
    @Timeout(value = LIMIT_MINUTES + 1, unit = TimeUnit.MINUTES)
    void shouldFindNothing(RoundPlan plan) throws Exception {
        List<String> reasons = new ArrayList<>();
        for (RoundPlan possible : Rounds.possible(List.of(plan), skipped -> reasons.add(skipped.summary()))) {
            String output = play(possible);
            possible.names().forEach(fault -> assertThat(output).contains(fault + " passed"));
        }
        reasons.forEach(Assumptions::abort);
    }

    private static String play(RoundPlan plan) throws Exception {
        List<String> command = new ArrayList<>(List.of(Installation.launcher().toString(), "chaos", "one"));
        command.addAll(List.of(plan.toString().split(" ", -1)));
        command.add("--report=target/chaos-report/slow");
        try (ChildProcess chaos = new ChildProcess(new ProcessBuilder(command))) {
            return chaos.awaitExit(0, Duration.ofMinutes(LIMIT_MINUTES));
        }
    }
}
