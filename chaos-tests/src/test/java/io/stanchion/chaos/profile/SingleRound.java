package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.nemesis.model.Nemesis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs a round in the JVM of a test, for a fault that {@code stanchion chaos} does not have. */
public final class SingleRound {
    private static final long SEED = 1;

    /** Half of the usual load, because several of these rounds run side by side. */
    private static final int PER_SECOND = 150;

    private SingleRound() {}

    /** Injects the fault once. Histories and logs stay in {@code target/chaos-report}. */
    public static void assertPasses(Nemesis nemesis) throws IOException, InterruptedException {
        Path directory = Path.of("target", "chaos-report", nemesis.name()).toAbsolutePath();
        if (Files.exists(directory)) {
            Directories.delete(directory);
        }
        Files.createDirectories(directory);
        RoundPlan plan = new RoundPlan(nemesis, SEED, Duration.ZERO, ClusterVariant.PLAIN);
        Verdict verdict = new Round(new RoundSettings(
                        plan, PER_SECOND, Chaos.Profile.CI.pauseMax(), Duration.ofMinutes(2), directory))
                .execute();
        Files.write(
                directory.resolve("report.md"),
                new Report(List.of(verdict.totals()), Map.of(), List.of(verdict)).lines());
        assertThat(verdict.reported())
                .as("the findings in %s", directory.resolve("report.md"))
                .map(reported ->
                        reported.finding().checker() + ": " + reported.finding().what())
                .isEmpty();
    }
}
