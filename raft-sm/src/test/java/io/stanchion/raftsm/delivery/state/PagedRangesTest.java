package io.stanchion.raftsm.delivery.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryBudget;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangePage.Kind;
import io.stanchion.testkit.Seeds;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pending messages that fill many pages. */
final class PagedRangesTest {
    private static final long STEP = PendingMessages.DEADLINE_STEP_NANOS;

    @ParameterizedTest
    @ValueSource(ints = {2_000, 100_000})
    void shouldDecodeAFewPagesForATakeOverAnExpiryAnAckAndAPurge(int messages) {
        PendingMessages replica = new PendingMessages();
        for (long sequence = 1; sequence <= messages; sequence++) {
            replica.add(new Range(sequence, sequence, 0, (1 + sequence * 7_919 % 6_000) * STEP, 1, 2, 0, false));
        }
        PendingMessages leader = new PendingMessages();

        leader.restoreAll(replica.snapshot());
        leader.replaceAll(Kind.OUTSTANDING, Range::withIgnoredAck);
        assertThat(leader.next(Kind.INFERRED, 0)).isNull();
        assertThat(leader.firstMarkedDue()).isNull();
        assertThat(leader.expiredOfOnePage(leader.nextTimer())).hasSize(1);
        leader.settle(SequenceRanges.of(messages / 2, messages / 2), () -> false);
        leader.dropBelow(messages - 9);

        assertThat(leader.size()).isEqualTo(10);
        assertThat(leader.decodedPages()).isLessThan(10);
        assertThat(replica.snapshot().stream()
                        .mapToInt(page -> page.toByteString().size())
                        .sum())
                .isLessThan(4 * messages);
    }

    @Test
    void shouldLeaveRoomForDeliveriesBesideAMillionDeadlinesInTheBudgetOfOneGigabyte() {
        MemoryBudget budget = new MemoryBudget();
        budget.limit(256 << 20);
        PendingCharge charge = budget.newPendingCharge(new BudgetOwner("", "ann", 0));
        charge.makeCompact();

        charge.addPending(1_200_000, 1_200_000);
        assertThat(charge.rangesAvailableForDeliveries()).isPositive();
        charge.addPending(100_000, 100_000);
        assertThat(charge.rangesAvailableForDeliveries()).isZero();
    }

    @Test
    void shouldEncodeExtremeValues() {
        List<Range> ranges = List.of(
                new Range(1, 64, Long.MAX_VALUE - 1, Long.MIN_VALUE, Integer.MAX_VALUE, Integer.MIN_VALUE, -1, true),
                new Range(65, 1L << 62, 0, Long.MAX_VALUE, 0, Integer.MAX_VALUE, Long.MAX_VALUE, false),
                new Range(Long.MAX_VALUE, Long.MAX_VALUE, 1, 0, 0));
        PendingMessages copy = new PendingMessages();

        copy.restoreAll(List.of(RangePage.parse(0, new RangePage(0, ranges).toByteString())));

        assertThat(copy.ranges()).isEqualTo(ranges);
    }

    @Test
    void shouldAnswerLikeAMapOfSingleMessages() {
        Seeds.of(3).forEach(seed -> {
            try {
                compareWithAMap(new SplittableRandom(seed));
            } catch (RuntimeException | AssertionError e) {
                throw Seeds.failure(PagedRangesTest.class, seed, e);
            }
        });
    }

    private static void compareWithAMap(SplittableRandom random) {
        PendingMessages pending = new PendingMessages();
        TreeMap<Long, Range> map = new TreeMap<>();
        for (int step = 0; step < 6_000; step++) {
            long first = random.nextLong(1, 1_500);
            long last = first + random.nextLong(random.nextInt(400) == 0 ? 1_500 : 3);
            pending.remove(first, last);
            map.subMap(first, last + 1).clear();
            if (random.nextInt(5) > 0) {
                long deadline = random.nextInt(100) == 0 ? PendingMessages.EXHAUSTED : random.nextLong(100) * STEP;
                Range added = new Range(first, last, deadline, random.nextInt(50), random.nextInt(2));
                pending.add(added);
                singles(List.of(added)).forEach(single -> map.put(single.first(), single));
            }
            if (random.nextInt(500) == 0) {
                UnaryOperator<Range> later = range -> range.withDeadline(range.deadlineNanos() + 1);
                pending.replaceAll(Kind.OUTSTANDING, later);
                map.replaceAll((sequence, range) -> Kind.OUTSTANDING.includes(range) ? later.apply(range) : range);
            } else if (random.nextInt(500) == 0) {
                List<RangePage> snapshot = pending.snapshot();
                pending = new PendingMessages();
                pending.restoreAll(snapshot);
            } else if (random.nextInt(100) == 0) {
                assertSame(pending, List.copyOf(map.values()));
            }
        }
    }

    private static void assertSame(PendingMessages pending, List<Range> all) {
        List<Range> redelivered =
                all.stream().filter(range -> range.redeliveries() > 0).toList();
        assertThat(pending.nextTimer())
                .isEqualTo(all.stream()
                        .mapToLong(Range::deadlineNanos)
                        .filter(nanos -> nanos > 0)
                        .min()
                        .orElse(Long.MAX_VALUE));
        assertThat(firstOf(pending.firstMarkedDue()))
                .isEqualTo(firstOf(
                        all.stream().filter(Kind.DUE::includes).findFirst().orElse(null)));
        assertThat(firstOf(pending.mostRedelivered()))
                .isEqualTo(firstOf(redelivered.stream()
                        .max(Comparator.comparingInt(Range::redeliveries))
                        .orElse(null)));
        assertThat(singles(pending.due(5 * STEP, Integer.MAX_VALUE)))
                .isEqualTo(all.stream()
                        .filter(range -> range.deadlineNanos() <= 5 * STEP)
                        .sorted(Comparator.comparingLong(Range::deadlineNanos))
                        .toList());
        assertThat(singles(pending.within(Kind.EXHAUSTED, 0, Long.MAX_VALUE)))
                .isEqualTo(all.stream().filter(Range::isExhausted).toList());
        assertThat(singles(pending.within(0, Long.MAX_VALUE))).isEqualTo(all);
        assertThat(pending.size()).isEqualTo(all.size());
        assertThat(pending.redeliveredMessages()).isEqualTo(redelivered.size());
    }

    private static long firstOf(Range range) {
        return range == null ? 0 : range.first();
    }

    private static List<Range> singles(List<Range> ranges) {
        return ranges.stream()
                .<Range>mapMulti((range, out) -> {
                    for (long sequence = range.first(); sequence <= range.last(); sequence++) {
                        out.accept(range.part(sequence, sequence));
                    }
                })
                .toList();
    }
}
