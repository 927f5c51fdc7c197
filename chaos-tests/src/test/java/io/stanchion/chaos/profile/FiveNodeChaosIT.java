package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.Installation;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A fixed round with five nodes. It takes up to two minutes on two cores, which is too long for {@link RoundMatrix#GATE}. */
@InSuite(Suite.FAILOVER)
class FiveNodeChaosIT {
    private static final String FAULT = "kill-minority-of-five";
    private static final int LIMIT_MINUTES = 8;

    @Test
    @Timeout(value = LIMIT_MINUTES + 1, unit = TimeUnit.MINUTES)
    void shouldFindNothingWhenTwoOfFiveNodesAreKilled() throws Exception {
        try (ChildProcess chaos = new ChildProcess(new ProcessBuilder(
                Installation.launcher().toString(),
                "chaos",
                "one",
                FAULT,
                "--seed=4",
                "--report=target/chaos-report/five"))) {
            assertThat(chaos.awaitExit(0, Duration.ofMinutes(LIMIT_MINUTES))).contains(FAULT + " passed");
        }
    }
}
