package io.stanchion.raftsm.delivery.state;

import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/** Sequences as sorted, disjoint ranges. Immutable. */
public final class SequenceRanges {
    public static final SequenceRanges EMPTY = new SequenceRanges(new long[0]);

    /** First and last of each range, alternating. */
    private final long[] bounds;

    private SequenceRanges(long[] bounds) {
        this.bounds = bounds;
    }

    public static SequenceRanges of(long first, long last) {
        return new SequenceRanges(new long[] {first, last});
    }

    /** Returns the sequences of these ranges, which must not overlap or have gaps. */
    public static SequenceRanges covering(List<PendingMessages.Range> ranges) {
        return new SequenceRanges(ranges.stream()
                .flatMapToLong(range -> LongStream.of(range.first(), range.last()))
                .sorted()
                .toArray());
    }

    /** Reads the form of the log: pairs of (first, last - first). They must have passed {@link #checkPairs}. */
    public static SequenceRanges fromPairs(List<Long> pairs) {
        if (pairs.isEmpty()) {
            return EMPTY;
        }
        long[] bounds = new long[pairs.size()];
        for (int i = 0; i < bounds.length; i += 2) {
            bounds[i] = pairs.get(i);
            bounds[i + 1] = bounds[i] + pairs.get(i + 1);
        }
        return new SequenceRanges(bounds);
    }

    /**
     * Returns a short description of what is invalid in these pairs of (first, last - first); empty if they are valid.
     */
    public static String checkPairs(List<Long> pairs) {
        if (pairs.size() % 2 != 0) {
            return "half a range";
        }
        long previousLast = -1;
        for (int i = 0; i < pairs.size(); i += 2) {
            long first = pairs.get(i);
            long last = first + pairs.get(i + 1);
            if (first <= previousLast) {
                return "ranges overlap, are not sorted, or exceed 63 bits";
            }
            if (last < first) {
                return "a range ends before it begins";
            }
            previousLast = last;
        }
        return "";
    }

    /** Returns the sequences up to {@code last}, inclusive. */
    public SequenceRanges upTo(long last) {
        int kept = bounds.length;
        while (kept > 0 && bounds[kept - 2] > last) {
            kept -= 2;
        }
        long[] cut = Arrays.copyOf(bounds, kept);
        if (kept > 0) {
            cut[kept - 1] = Math.min(last, cut[kept - 1]);
        }
        return new SequenceRanges(cut);
    }

    /** Returns the sequences from {@code first} on. */
    public SequenceRanges from(long first) {
        if (bounds.length == 0 || bounds[0] >= first) {
            return this;
        }
        long[] cut = Arrays.copyOfRange(bounds, 2 * indexAtOrAfter(first), bounds.length);
        if (cut.length > 0) {
            cut[0] = Math.max(first, cut[0]);
        }
        return new SequenceRanges(cut);
    }

    /** Returns these sequences and one that is not among them. */
    public SequenceRanges with(long sequence) {
        long[] more = Arrays.copyOf(bounds, bounds.length + 2);
        Arrays.fill(more, bounds.length, more.length, sequence);
        Arrays.sort(more);
        return new SequenceRanges(more).merged();
    }

    /** Returns these sequences and later ones. */
    public SequenceRanges followedBy(SequenceRanges later) {
        return new SequenceRanges(LongStream.concat(LongStream.of(bounds), LongStream.of(later.bounds))
                        .toArray())
                .merged();
    }

    /** Returns the sequences of {@code first..last} that are not among these. No range may be adjacent to the next. */
    public SequenceRanges complement(long first, long last) {
        LongStream.Builder others = LongStream.builder();
        for (long next = nextAbsent(first); next <= last; ) {
            long end = Math.min(last, nextPresent(next) - 1);
            others.add(next).add(end);
            next = nextAbsent(end + 1);
        }
        return new SequenceRanges(others.build().toArray());
    }

    /** The first sequence from this one on that is among these; {@code Long.MAX_VALUE} if there is none. */
    public long nextPresent(long sequence) {
        int range = indexAtOrAfter(sequence);
        return range < ranges() ? Math.max(sequence, first(range)) : Long.MAX_VALUE;
    }

    /** The first sequence from this one on that is not among these. No range may be adjacent to the next. */
    public long nextAbsent(long sequence) {
        int range = indexAtOrAfter(sequence);
        return range < ranges() && first(range) <= sequence ? last(range) + 1 : sequence;
    }

    /** Where the last {@code count} sequences up to {@code last} begin that are not among these. No range may end after {@code last}. */
    public long firstOfLastAbsent(long last, long count) {
        long sequence = last - count + 1;
        for (int i = ranges() - 1; i >= 0 && last(i) >= sequence; i--) {
            sequence -= last(i) - first(i) + 1;
        }
        return sequence;
    }

    /** The same sequences, in which no range is adjacent to the next. */
    SequenceRanges merged() {
        long[] joined = new long[bounds.length];
        int length = 0;
        for (int i = 0; i < bounds.length; i += 2) {
            if (length == 0 || joined[length - 1] + 1 < bounds[i]) {
                joined[length] = bounds[i];
                length += 2;
            }
            joined[length - 1] = bounds[i + 1];
        }
        return new SequenceRanges(Arrays.copyOf(joined, length));
    }

    /** The index of the first range that ends with this sequence or later; {@link #ranges} if there is none. */
    int indexAtOrAfter(long sequence) {
        int found = Arrays.binarySearch(bounds, sequence);
        return (found >= 0 ? found : -found - 1) / 2;
    }

    /** Whether one of the ranges has all of {@code first..last}. */
    public boolean encloses(long first, long last) {
        int range = indexAtOrAfter(last);
        return range < ranges() && first(range) <= first;
    }

    public List<Long> toPairs() {
        Long[] pairs = new Long[bounds.length];
        for (int i = 0; i < bounds.length; i += 2) {
            pairs[i] = bounds[i];
            pairs[i + 1] = bounds[i + 1] - bounds[i];
        }
        return List.of(pairs);
    }

    /** Number of ranges. */
    public int ranges() {
        return bounds.length / 2;
    }

    public long first(int range) {
        return bounds[2 * range];
    }

    public long last(int range) {
        return bounds[2 * range + 1];
    }

    /** Number of sequences. */
    public long size() {
        long size = 0;
        for (int i = 0; i < bounds.length; i += 2) {
            size += bounds[i + 1] - bounds[i] + 1;
        }
        return size;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SequenceRanges that && Arrays.equals(bounds, that.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < bounds.length; i += 2) {
            text.append(i == 0 ? "" : ",").append(bounds[i]);
            if (bounds[i + 1] > bounds[i]) {
                text.append("..").append(bounds[i + 1]);
            }
        }
        return text.toString();
    }
}
