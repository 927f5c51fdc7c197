package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.Installation;
import io.stanchion.testkit.ChildProcess;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code stanchion chaos ci}. Rounds with findings leave their histories in {@code target/chaos-report}. */
class ChaosIT {
    private static final int LIMIT_MINUTES = 15;

    @Test
    @Timeout(value = LIMIT_MINUTES + 1, unit = TimeUnit.MINUTES)
    void shouldFindNothingWhenTheLeaderIsKilled() throws Exception {
        try (ChildProcess chaos = new ChildProcess(new ProcessBuilder(
                Installation.launcher().toString(), "chaos", "ci", "--report", "target/chaos-report/ci"))) {
            String output = chaos.awaitExit(0, Duration.ofMinutes(LIMIT_MINUTES));
            System.out.print(output);
            assertThat(output).contains("kill-leader passed");
        }
    }
}
