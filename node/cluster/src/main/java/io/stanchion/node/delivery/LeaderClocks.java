package io.stanchion.node.delivery;

import java.util.function.LongSupplier;

/**
 * The three clocks that a leader uses. Ack deadlines are times of the log's clock, which may differ from the wall clock. Intervals are
 * measured with the monotonic clock, which never jumps but stops while the machine is suspended. The wall clock shows such a suspension.
 *
 * @param log the timestamp that the leader would assign to an entry now, in Unix nanoseconds
 */
public record LeaderClocks(LongSupplier log, LongSupplier nanos, LongSupplier wall) {
    /** Runs at most a little faster or slower than {@link #monotonicNanos()}. */
    public long logNanos() {
        return log.getAsLong();
    }

    public long monotonicNanos() {
        return nanos.getAsLong();
    }

    public long wallMillis() {
        return wall.getAsLong();
    }
}
