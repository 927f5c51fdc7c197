package io.stanchion.raftsm.delivery.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class PendingMessagesTest {
    private final PendingMessages pending = new PendingMessages();

    private static PendingMessages.Range range(long first, long last, long deadline) {
        return new PendingMessages.Range(first, last, deadline, 0, 1);
    }

    @Test
    void shouldJoinNeighboursOfEqualFate() {
        pending.add(range(1, 2, 50));
        pending.add(range(5, 6, 50));
        pending.add(range(3, 4, 50));
        pending.add(range(7, 7, 60));

        assertThat(pending.ranges()).containsExactly(range(1, 6, 50), range(7, 7, 60));
        assertThat(pending.size()).isEqualTo(7);
    }

    @Test
    void shouldCutOutOfTheMiddleAndAcrossRanges() {
        pending.add(range(1, 9, 50));
        pending.add(range(12, 15, 60));

        assertThat(pending.remove(4, 5)).isEqualTo(2);
        assertThat(pending.remove(4, 5)).isZero();
        assertThat(pending.remove(8, 13)).isEqualTo(4);
        assertThat(pending.remove(16, 99)).isZero();
        assertThat(pending.ranges()).containsExactly(range(1, 3, 50), range(6, 7, 50), range(14, 15, 60));
        assertThat(pending.size()).isEqualTo(7);
    }

    @Test
    void shouldNameTheLongestOverdueFirst() {
        pending.add(range(1, 1, 70));
        pending.add(range(3, 3, 50));
        pending.add(range(5, 5, 50));
        pending.add(range(7, 7, 90));

        assertThat(pending.due(70, 4)).containsExactly(range(3, 3, 50), range(5, 5, 50), range(1, 1, 70));
        assertThat(pending.earliestDeadline()).isEqualTo(50);
        pending.takeAll();
        assertThat(pending.earliestDeadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void shouldForgetWhatWasTrimmed() {
        pending.add(range(3, 6, 50));

        assertThat(pending.dropBelow(3)).isFalse();
        assertThat(pending.dropBelow(5)).isTrue();
        assertThat(pending.ranges()).containsExactly(range(5, 6, 50));
    }

    @Test
    void shouldNotTakeAMessageTwice() {
        pending.add(range(3, 6, 50));

        assertThatThrownBy(() -> pending.add(range(6, 7, 50))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> pending.add(range(1, 9, 50))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> pending.add(range(4, 4, 50))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void shouldComeBackFromItsNumbers() {
        pending.add(new PendingMessages.Range(3, 6, 1L << 60, 0, 1));
        pending.add(new PendingMessages.Range(7, 7, 50, 4, 0));
        pending.add(new PendingMessages.Range(90, 99, 60, Integer.MAX_VALUE, 1L << 40));
        pending.settle(SequenceRanges.of(92, 93), () -> false);

        List<Long> numbers = RangeCodec.encode(pending.ranges());
        assertThat(RangeCodec.check(numbers)).isEmpty();
        assertThat(RangeCodec.decode(numbers)).isEqualTo(pending.ranges());
    }

    @Test
    void shouldRefuseNumbersThatAreNoRanges() {
        assertThat(RangeCodec.check(List.of(1L, 0L, 5L, 0L))).isEqualTo("a part of a pending range");
        for (List<Long> wrong : List.of(
                List.of(0L, 0L, 5L, 0L, 1L, 0L),
                List.of(1L, -1L, 5L, 0L, 1L, 0L),
                List.of(1L, 5L, 5L, 0L, 1L, 0L, -1L, 0L, 5L, 0L, 1L, 0L),
                List.of(5L, Long.MAX_VALUE, 5L, 0L, 1L, 0L))) {
            assertThat(RangeCodec.check(wrong)).isEqualTo("pending ranges overlap, are not sorted, or exceed 63 bits");
        }
    }

    @Test
    void shouldRefuseGapsOutsideTheirRange() {
        for (List<Long> wrong : List.of(
                List.of(1L, 3L, 5L, 0L, 1L, 0b1L),
                List.of(1L, 3L, 5L, 0L, 1L, 0b1000L),
                List.of(1L, 3L, 5L, 0L, 1L, Long.MIN_VALUE),
                List.of(1L, 66L, 5L, 0L, 1L, 0b10L))) {
            assertThat(RangeCodec.check(wrong)).isEqualTo("a gap that is not inside its pending range");
        }
    }

    @Test
    void shouldTakeAcksInsideAShortRangeWithoutMoreMemory() {
        pending.add(range(1, 64, 50));

        assertThat(pending.settle(SequenceRanges.fromPairs(List.of(2L, 0L, 5L, 58L)), () -> false))
                .isEqualTo(60);

        PendingMessages.Range left = pending.rangeContaining(1);
        assertThat(left.span()).hasToString("1,3..4,64");
        assertThat(left.take(1, 2).span()).hasToString("1,3");
        assertThat(left.take(4, 2).span()).hasToString("4,64");
        assertThat(left.part(2, 63).span()).isEqualTo(SequenceSpan.of(3, 4));
    }

    @Test
    void shouldHoldWhatASetWouldHold() {
        for (long seed = 1; seed <= 200; seed++) {
            compareWithASet(seed);
        }
    }

    private static void compareWithASet(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        PendingMessages ranges = new PendingMessages();
        TreeSet<Long> set = new TreeSet<>();
        ranges.add(range(1, 200, 0));
        LongStream.rangeClosed(1, 200).forEach(set::add);
        for (int step = 0; step < 100; step++) {
            long first = random.nextLong(1, 260);
            long last = first + random.nextLong(8);
            assertThat(ranges.hasAny(first, last))
                    .as("seed %d", seed)
                    .isEqualTo(!set.subSet(first, last + 1).isEmpty());
            assertThat(ranges.rangeContaining(first) != null)
                    .as("seed %d", seed)
                    .isEqualTo(set.contains(first));
            assertThat(ranges.sizeFrom(first))
                    .as("seed %d", seed)
                    .isEqualTo(set.tailSet(first).size());
            if (random.nextInt(3) == 0) {
                ranges.remove(first, last);
                if (random.nextBoolean()) {
                    ranges.add(range(first, last, random.nextLong(3)));
                } else {
                    ranges.addAfterSettled(range(first, last, random.nextLong(3)));
                }
                LongStream.rangeClosed(first, last).forEach(set::add);
            } else {
                long removed = ranges.settle(SequenceRanges.of(first, last), () -> true);
                assertThat(removed)
                        .as("seed %d", seed)
                        .isEqualTo(set.subSet(first, last + 1).size());
                set.subSet(first, last + 1).clear();
            }
            TreeSet<Long> held = new TreeSet<>();
            ranges.ranges().forEach(r -> {
                for (long i = r.first(); i <= r.last(); i = r.after(i)) {
                    held.add(i);
                }
            });
            assertThat(held).as("seed %d", seed).isEqualTo(set);
            assertThat(ranges.size()).as("seed %d", seed).isEqualTo(set.size());
        }
    }
}
