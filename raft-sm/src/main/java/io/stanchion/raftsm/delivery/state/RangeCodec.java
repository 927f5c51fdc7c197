package io.stanchion.raftsm.delivery.state;

import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Pending ranges as the numbers that progress reports and rows hold. {@code SubscriptionRecord.pending} describes the format. */
public final class RangeCodec {
    private static final int NUMBERS_PER_RANGE = 6;

    /** The bit above the redeliveries. */
    private static final long IGNORED_ACK = 1L << 31;

    private RangeCodec() {}

    /** @param ranges in sequence order */
    public static List<Long> encode(Collection<Range> ranges) {
        List<Long> numbers = new ArrayList<>();
        long last = 0;
        long deadline = 0;
        for (Range range : ranges) {
            numbers.add(range.first() - last);
            numbers.add(range.last() - range.first());
            numbers.add(range.deadlineNanos() - deadline);
            numbers.add((long) range.failures() << Integer.SIZE
                    | (range.hasIgnoredAck() ? IGNORED_ACK : 0)
                    | Integer.toUnsignedLong(range.redeliveries()));
            numbers.add(range.term());
            numbers.add(range.gaps());
            last = range.last();
            deadline = range.deadlineNanos();
        }
        return numbers;
    }

    /** @param numbers from {@link #encode}, or accepted by {@link #check} */
    public static List<Range> decode(List<Long> numbers) {
        List<Range> ranges = new ArrayList<>(numbers.size() / NUMBERS_PER_RANGE);
        long last = 0;
        long deadline = 0;
        for (int i = 0; i < numbers.size(); i += NUMBERS_PER_RANGE) {
            long first = last + numbers.get(i);
            last = first + numbers.get(i + 1);
            deadline += numbers.get(i + 2);
            long counts = numbers.get(i + 3);
            int failures = (int) (counts >> Integer.SIZE);
            ranges.add(new Range(
                    first,
                    last,
                    numbers.get(i + 5),
                    deadline,
                    (int) (counts & ~IGNORED_ACK),
                    failures,
                    numbers.get(i + 4),
                    (counts & IGNORED_ACK) != 0));
        }
        return ranges;
    }

    /** Returns a short description of what is invalid in these numbers; empty if they are valid. */
    public static String check(List<Long> numbers) {
        if (numbers.size() % NUMBERS_PER_RANGE != 0) {
            return "a part of a pending range";
        }
        long last = 0;
        for (Range range : decode(numbers)) {
            if (range.first() <= last || range.last() < range.first()) {
                return "pending ranges overlap, are not sorted, or exceed 63 bits";
            }
            if (!range.span().hasValidGaps()) {
                return "a gap that is not inside its pending range";
            }
            last = range.last();
        }
        return "";
    }
}
