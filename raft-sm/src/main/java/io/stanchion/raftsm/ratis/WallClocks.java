package io.stanchion.raftsm.ratis;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/**
 * The known wall clocks of a cluster at one moment, in Unix nanoseconds. Immutable.
 *
 * <p>If only a minority of the clocks is wrong, the true time is between {@link #earliestNanos} and {@link #latestNanos}. With three of three
 * clocks, both bounds are the median. With two of three, the bounds are those two clocks. With one of three, there are no bounds.
 */
public final class WallClocks {
    /** Clocks are clamped to times between 1970 and 2096, so that sums of nanoseconds don't overflow. */
    private static final long SECONDS_MAX = 4_000_000_000L;

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final long ownNanos;
    private final long[] sorted;
    private final int majority;

    /** @param otherNodes the number of other nodes, whether or not their clocks are known */
    public WallClocks(Instant own, List<Long> others, int otherNodes) {
        ownNanos = Math.max(0, Math.min(own.getEpochSecond(), SECONDS_MAX)) * NANOS_PER_SECOND + own.getNano();
        sorted = new long[others.size() + 1];
        for (int i = 0; i < others.size(); i++) {
            sorted[i] = Math.max(0, Math.min(others.get(i), SECONDS_MAX * NANOS_PER_SECOND));
        }
        sorted[others.size()] = ownNanos;
        Arrays.sort(sorted);
        majority = Math.max(otherNodes + 1, sorted.length) / 2 + 1;
    }

    public static WallClocks ofSingleNode(Instant own) {
        return new WallClocks(own, List.of(), 0);
    }

    public long ownNanos() {
        return ownNanos;
    }

    public boolean isMajorityKnown() {
        return sorted.length >= majority;
    }

    /** A majority of the clocks has reached this time. */
    public long earliestNanos() {
        return isMajorityKnown() ? sorted[sorted.length - majority] : 0;
    }

    /** A majority of the clocks has not passed this time. */
    public long latestNanos() {
        return isMajorityKnown() ? sorted[majority - 1] : Long.MAX_VALUE;
    }

    /** The nearest time within the bounds. */
    public long clamp(long nanos) {
        return Math.max(earliestNanos(), Math.min(nanos, latestNanos()));
    }

    /** The known clock that is nearest to this time; the time itself if no majority is known. */
    long nearest(long nanos) {
        long nearest = ownNanos;
        for (long clock : sorted) {
            nearest = Math.abs(clock - nanos) < Math.abs(nearest - nanos) ? clock : nearest;
        }
        return isMajorityKnown() ? nearest : nanos;
    }

    /** The time that a majority has reached, or the clock of this node if no majority is known. */
    public Instant estimate() {
        return Instant.ofEpochSecond(0, isMajorityKnown() ? earliestNanos() : ownNanos);
    }
}
