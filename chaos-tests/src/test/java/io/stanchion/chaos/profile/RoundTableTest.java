package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.JvmProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoundTableTest {
    private static final RoundTotals PASSED = new RoundTotals(
            "kill-leader",
            7,
            ClusterVariant.PLAIN,
            33,
            true,
            100,
            97,
            3,
            0,
            List.of(100L, 250L, 50L),
            5,
            40,
            List.of(700L, 1200L),
            List.of());
    private static final RoundTotals FAILED = new RoundTotals(
            "kill-all",
            8,
            new ClusterVariant(true, JvmProfile.LARGE),
            34,
            false,
            200,
            150,
            49,
            1,
            List.of(200L, 200L, 100L),
            6,
            50,
            List.of(9000L),
            List.of("lost-messages", "ack-pause"));

    @TempDir
    private Path directory;

    @Test
    void shouldGoOnWhereAnEarlierRunHasEnded() throws IOException {
        RoundTable first = RoundTable.open(directory);
        first.add(PASSED);
        first.skip("power-cut-all", "no loop devices");
        first.skip("kill-all", "not this time");

        RoundTable second = RoundTable.open(directory);
        second.add(FAILED);

        RoundTable third = RoundTable.open(directory);
        assertThat(third.totals()).containsExactly(PASSED, FAILED);
        assertThat(third.skipped()).containsOnlyKeys("power-cut-all");
        assertThat(third.roundsOf("kill-all")).isEqualTo(1);
    }

    @Test
    void shouldForgetEarlierRunsWhenItBegins() throws IOException {
        RoundTable.open(directory).add(FAILED);

        assertThat(RoundTable.begin(directory).totals()).isEmpty();
    }

    @Test
    void shouldSumTheRoundsOfSeveralDirectories() throws IOException {
        RoundTable.open(directory.resolve("one")).add(PASSED);
        RoundTable.open(directory.resolve("two")).add(FAILED);

        RoundTable sum = RoundTable.sum(List.of(directory.resolve("one"), directory.resolve("two")));
        List<String> page = new Report(sum.totals(), sum.skipped(), List.of()).lines();

        assertThat(page)
                .contains("# Chaos report: FAILED", "| published | 300 |", "| faults injected | 3 |")
                .contains("| rounds with TLS between the nodes | 1 |", "| delivered to queue groups | 150 |")
                .anySatisfy(line -> assertThat(line).matches("    < 750 ms +1  #+"))
                .anySatisfy(line -> assertThat(line).startsWith("| kill-all | 1 | 1 | 200 | 150 |"));
    }
}
