package io.stanchion.testkit.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.Suite;
import io.stanchion.testkit.run.BuildSummary.ClassTime;
import io.stanchion.testkit.run.BuildSummary.Skip;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BuildSummaryTest {
    private static final Duration ONE_MINUTE = Duration.ofMinutes(1);

    @Test
    void shouldAddUpEachModuleAndNameTheTenSlowestClasses() {
        Stream<String> log = IntStream.rangeClosed(1, 12)
                .mapToObj(i -> new ClassTime(
                                i <= 2 ? "first" : "second", "T" + i, Duration.ofSeconds(i), Duration.ofSeconds(1))
                        .toLine());

        assertThat(summary(log, ONE_MINUTE))
                .containsSequence("first 0:03 0:02", "second 1:15 0:10")
                .containsSequence("Slowest classes elapsed JVM CPU", "T12 0:12 0:01", "T11 0:11 0:01")
                .contains("T3 0:03 0:01")
                .doesNotContain("T2 0:02 0:01", "Skipped on this machine");
    }

    @Test
    void shouldGiveEachReasonForSkippingOneLine() {
        Stream<String> log = Stream.of(
                        new Skip("B", "needs root"),
                        new Skip("A", "needs root"),
                        new Skip("A", "needs root"),
                        new Skip("A", "needs helm"))
                .map(Skip::toLine);

        assertThat(summary(log, ONE_MINUTE))
                .containsSequence("Skipped on this machine", "needs helm (A)", "needs root (A, B)");
    }

    @Test
    void shouldSayWhenTheBudgetIsExceeded() {
        assertThat(summary(Stream.empty(), Duration.ofMinutes(12))).noneMatch(line -> line.contains("OVER BUDGET"));
        assertThat(summary(Stream.empty(), Duration.ofSeconds(12 * 60 + 1)))
                .last()
                .asString()
                .contains("took 12:01", "OVER BUDGET");
    }

    private static List<String> summary(Stream<String> log, Duration elapsed) {
        return new BuildSummary(log.toList())
                .lines(Suite.GATE, elapsed).stream()
                        .map(line -> line.strip().replaceAll(" +", " "))
                        .toList();
    }
}
