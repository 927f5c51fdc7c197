package io.stanchion.node.lifecycle;

/**
 * How long a leader waits for a missing connection before it transfers leadership. The time doubles with each expiry, because the other nodes
 * may have the same problem. Owned by the thread that polls it.
 */
public final class DoublingTimeout {
    private static final long NANOS_MIN = 2_000_000_000L;
    private static final long NANOS_MAX = 60_000_000_000L;

    private long nanos = NANOS_MIN;
    private long sinceNanos;
    private boolean waits;

    /** The next wait is the shortest one again. */
    public void reset() {
        nanos = NANOS_MIN;
        waits = false;
    }

    public boolean isExpired(boolean isWaiting, long nowNanos) {
        if (!isWaiting) {
            waits = false;
            return false;
        }
        if (!waits) {
            waits = true;
            sinceNanos = nowNanos;
        }
        if (nowNanos - sinceNanos < nanos) {
            return false;
        }
        waits = false;
        nanos = Math.min(NANOS_MAX, nanos * 2);
        return true;
    }
}
