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

    /**
     * Runs the task if the estimated time is left, and charges the time that it has taken. The estimate can be several times too low on a slow
     * or busy machine. The debt is limited, because that time may include a pause of the process.
     */
    boolean tryRun(long estimatedNanos, Runnable task) {
        long now = clock.getAsLong();
        leftNanos = Math.min(BURST_NANOS, leftNanos + (now - filledNanos) / TIME_PART);
        filledNanos = now;
        if (estimatedNanos > leftNanos) {
            return false;
        }
        task.run();
        filledNanos = clock.getAsLong();
        long takenNanos = filledNanos - now;
        leftNanos = Math.max(-BURST_NANOS, leftNanos - takenNanos + takenNanos / TIME_PART);
        return true;
    }
}
