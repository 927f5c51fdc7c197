package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What keeps one client from taking all the time of the leader. */
final class FairnessTest {
    private static final long MILLIS = 1_000_000L;

    private long nowNanos;

    @Test
    void shouldLimitWhatAnAccountFollowsInOneIteration() {
        FilterTimeBudget budget = new FilterTimeBudget(() -> nowNanos);

        assertThat(IntStream.range(0, 1_000).filter(i -> budget.tryFollow(1, MILLIS)))
                .hasSize(100);
        assertThat(budget.tryFollow(2, MILLIS)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {MILLIS, MILLIS / 10})
    void shouldGiveMatchingABurstAndThenAQuarterOfTheTimeWhateverItsEstimateIs(long estimatedNanos) {
        FilterTimeBudget budget = new FilterTimeBudget(() -> nowNanos);
        nowNanos += 10_000 * MILLIS;
        assertThat(matchedMillis(budget, estimatedNanos)).isBetween(65L, 67L);

        nowNanos += 150 * MILLIS;

        assertThat(matchedMillis(budget, estimatedNanos)).isBetween(49L, 51L);
    }

    @Test
    void shouldResumeMatchingSoonAfterAPauseOfTheProcess() {
        FilterTimeBudget budget = new FilterTimeBudget(() -> nowNanos);
        budget.tryRun(MILLIS, () -> nowNanos += 60_000 * MILLIS);
        assertThat(matchedMillis(budget, MILLIS)).isZero();

        nowNanos += 210 * MILLIS;

        assertThat(matchedMillis(budget, MILLIS)).isPositive();
    }

    private long matchedMillis(FilterTimeBudget budget, long estimatedNanos) {
        return IntStream.range(0, 1_000)
                .filter(i -> budget.tryRun(estimatedNanos, () -> nowNanos += MILLIS))
                .count();
    }
}
