package io.stanchion.node.delivery.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What keeps one client from taking all the time of the leader. */
final class FairnessTest {
    private static final long MILLIS = 1_000_000L;

    private long nowNanos;

    @Test
    void shouldLetOwnersTakeTurnsHoweverMuchEachHasQueued() {
        FairQueue<String, String> queue = new FairQueue<>();
        List.of("a1", "a2", "a1", "a3", "b1").forEach(item -> queue.add(item.substring(0, 1), item));

        assertThat(Stream.generate(queue::remove).limit(4)).containsExactly("a1", "b1", "a2", "a3");
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void shouldGiveMatchingABurstAndThenAQuarterOfTheTime() {
        MatchingBudget budget = new MatchingBudget(() -> nowNanos);
        nowNanos += 10_000 * MILLIS;
        assertThat(spendAll(budget)).isEqualTo(50);

        nowNanos += 40 * MILLIS;

        assertThat(spendAll(budget)).isEqualTo(10);
    }

    private static long spendAll(MatchingBudget budget) {
        return IntStream.range(0, 1_000).filter(i -> budget.trySpend(MILLIS)).count();
    }
}
