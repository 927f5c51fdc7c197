package io.stanchion.node.delivery;

import io.stanchion.fair.TimeBudget;
import java.util.function.LongSupplier;

/** The time that the leader may spend on matching messages with the filters of one account. Owned by the thread {@code leader-term}. */
final class FilterTimeBudget {
    /** A token bucket gives matching one part in this many of the thread's time. */
    private static final int TIME_PART = 4;

    private static final long BURST_NANOS = 50_000_000L;

    /** Many streams with a few cheap filters each can be slower to follow than to apply, too. */
    private static final long FOLLOWING_NANOS_MAX = 100_000_000L;

    private final LongSupplier clock;
    private final TimeBudget matching;
    private long lastIteration;
    private long followingNanos;

    FilterTimeBudget(LongSupplier clock) {
        this.clock = clock;
        matching = new TimeBudget(TIME_PART, BURST_NANOS, clock);
    }

    /** Limits the estimated time in one iteration, which takes all entries that were applied during the one before. */
    boolean tryFollow(long iteration, long estimatedNanos) {
        followingNanos = (iteration == lastIteration ? followingNanos : 0) + estimatedNanos;
        lastIteration = iteration;
        return followingNanos <= FOLLOWING_NANOS_MAX;
    }

    /**
     * Runs the task if the estimated time is left, and charges the time that it has taken. The estimate can be several times too low on a slow
     * or busy machine.
     */
    boolean tryRun(long estimatedNanos, Runnable task) {
        if (estimatedNanos > matching.leftNanos()) {
            return false;
        }
        long start = clock.getAsLong();
        task.run();
        matching.spend(clock.getAsLong() - start);
        return true;
    }
}
