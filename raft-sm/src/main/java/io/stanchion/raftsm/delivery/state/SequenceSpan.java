package io.stanchion.raftsm.delivery.state;

import java.util.StringJoiner;

/**
 * The sequences {@code first..last}, except for the gaps. Never empty: {@code first} and {@code last} are not gaps. A span without gaps may
 * have any length; a span with gaps covers at most {@link #BITMAP_LENGTH} sequences.
 *
 * @param gaps bit {@code i} is set if the sequence {@code first + i} is left out
 */
public record SequenceSpan(long first, long last, long gaps) {
    /** How many consecutive sequences the bitmap of gaps covers. */
    static final int BITMAP_LENGTH = Long.SIZE;

    /** All of {@code first..last}. */
    public static SequenceSpan of(long first, long last) {
        return new SequenceSpan(first, last, 0);
    }

    /** Whether a span from {@code first} to {@code last} can have gaps. */
    public static boolean fitsBitmap(long first, long last) {
        return last - first < BITMAP_LENGTH;
    }

    /** Whether all gaps are between the first and the last sequence. */
    boolean hasValidGaps() {
        return gaps == 0 || (fitsBitmap(first, last) && (gaps & 1) == 0 && gaps >>> (last - first) == 0);
    }

    /** The number of sequences, without the gaps. */
    public long size() {
        return last - first + 1 - Long.bitCount(gaps);
    }

    public boolean contains(long sequence) {
        return sequence <= last && ceiling(sequence) == sequence;
    }

    /** Whether it contains any of {@code from..to}. */
    boolean containsAny(long from, long to) {
        return ceiling(from) <= Math.min(to, last);
    }

    /** The first sequence of this span that is {@code from} or greater; greater than {@code last} if there is none. */
    public long ceiling(long from) {
        if (gaps == 0 || from <= first || from > last) {
            return Math.max(from, first);
        }
        return from + Long.numberOfTrailingZeros(~(gaps >>> (from - first)));
    }

    /** The last sequence before the first gap after {@code from}, which must be in this span. */
    public long lastOfRun(long from) {
        long later = gaps == 0 ? 0 : gaps >>> (from - first);
        return later == 0 ? last : from + Long.numberOfTrailingZeros(later) - 1;
    }

    /** The sequences of this span within {@code from..to}. There must be at least one. */
    public SequenceSpan part(long from, long to) {
        long newFirst = ceiling(from);
        long end = Math.min(to, last);
        if (gaps == 0) {
            return of(newFirst, end);
        }
        long present = ~(gaps >>> (newFirst - first)) & lowBits(end - newFirst + 1);
        int length = Long.SIZE - Long.numberOfLeadingZeros(present);
        return new SequenceSpan(newFirst, newFirst + length - 1, ~present & lowBits(length));
    }

    /** Up to {@code count} sequences, beginning with {@code from}, which must be in this span. */
    public SequenceSpan take(long from, long count) {
        SequenceSpan rest = part(from, last);
        if (count >= rest.size()) {
            return rest;
        }
        long end = from + count - 1;
        while (part(from, end).size() < count) {
            end++;
        }
        return part(from, end);
    }

    /** Makes gaps of {@code from..to}, which must be after the first sequence and before the last. The span must fit the bitmap. */
    SequenceSpan without(long from, long to) {
        return new SequenceSpan(first, last, gaps | lowBits(to - from + 1) << (from - first));
    }

    /** This span and a later one, with gaps between them. Together they must fit the bitmap. */
    public SequenceSpan followedBy(SequenceSpan next) {
        long between = lowBits(next.first - last - 1) << (last + 1 - first);
        return new SequenceSpan(first, next.last, gaps | between | next.gaps << (next.first - first));
    }

    /** @param count 0 to 64 */
    private static long lowBits(long count) {
        return count == 0 ? 0 : -1L >>> (Long.SIZE - count);
    }

    /** For example {@code 1..3,5}. */
    @Override
    public String toString() {
        StringJoiner runs = new StringJoiner(",");
        long from = first;
        while (true) {
            long to = lastOfRun(from);
            runs.add(from == to ? Long.toString(from) : from + ".." + to);
            if (to == last) {
                return runs.toString();
            }
            from = ceiling(to + 1);
        }
    }
}
