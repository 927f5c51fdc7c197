package io.stanchion.chaos.demo;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A timeout that expires when there was no progress for some time, regardless of the total duration. Used by one
 * thread.
 */
final class ProgressTimeout {
    private final LongSupplier runningNanos;
    private final long limitNanos;
    private @Nullable Object lastSeen;
    private long changedNanos;

    ProgressTimeout(LongSupplier runningNanos, Duration limit) {
        this.runningNanos = runningNanos;
        this.limitNanos = limit.toNanos();
        this.changedNanos = runningNanos.getAsLong();
    }

    /** @param seen whatever changes as long as there is progress: a count, a state */
    boolean isExpired(Object seen) {
        long now = runningNanos.getAsLong();
        if (!seen.equals(lastSeen)) {
            lastSeen = seen;
            changedNanos = now;
        }
        return now - changedNanos >= limitNanos;
    }
}
