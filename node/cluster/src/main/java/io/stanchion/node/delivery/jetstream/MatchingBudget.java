package io.stanchion.node.delivery.jetstream;

import java.util.function.LongSupplier;

/** A token bucket for the time that the leader spends on matching messages with the filters of consumers. Owned by the thread {@code leader-term}. */
final class MatchingBudget {
    /** Matching gets one part in this many of the thread's time. */
    private static final int TIME_PART = 4;

    private static final long BURST_NANOS = 50_000_000L;

    private final LongSupplier clock;
    private long leftNanos = BURST_NANOS;
    private long filledNanos;

    MatchingBudget(LongSupplier clock) {
        this.clock = clock;
        filledNanos = clock.getAsLong();
    }

    /** @param nanos an estimate, so that a pause of the process is not taken for work */
    boolean trySpend(long nanos) {
        long now = clock.getAsLong();
        leftNanos = Math.min(BURST_NANOS, leftNanos + (now - filledNanos) / TIME_PART);
        filledNanos = now;
        boolean isEnough = nanos <= leftNanos;
        leftNanos -= isEnough ? nanos : 0;
        return isEnough;
    }
}
