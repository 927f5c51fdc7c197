package io.stanchion.fair;

import java.util.function.LongSupplier;

/** A token bucket for the time of a thread that accounts share. It begins full. Not thread-safe. */
public final class TimeBudget {
    private final int part;
    private final long burstNanos;
    private final LongSupplier clock;
    private long leftNanos;
    private long filledNanos;

    /**
     * @param part the bucket gets one part in this many of the time that passes
     * @param burstNanos its capacity. It also limits the debt, because a measured time may include a pause of the process
     * @param clock monotonic, in nanoseconds
     */
    public TimeBudget(int part, long burstNanos, LongSupplier clock) {
        this.part = part;
        this.burstNanos = burstNanos;
        this.clock = clock;
        leftNanos = burstNanos;
        filledNanos = clock.getAsLong();
    }

    /** Negative for a debt. */
    public long leftNanos() {
        spend(0);
        return leftNanos;
    }

    /** Pays for work that has begun after a call of {@link #leftNanos}. */
    public void spend(long nanos) {
        long now = clock.getAsLong();
        leftNanos = Math.max(-burstNanos, Math.min(burstNanos, leftNanos + (now - filledNanos) / part - nanos));
        filledNanos = now;
    }
}
