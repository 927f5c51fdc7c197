package io.stanchion.node.raft;

/**
 * Detects a queue in the log as TCP Vegas does: round trips take much longer than the shortest one, the <i>base</i>. Owned by the thread that works
 * for {@link BatchingProposer}.
 *
 * <p>A lasting rise of the network's latency looks the same. So after a minute of uninterrupted congestion, the shortest round trip of that minute
 * becomes the base. During that minute, this node had few large messages in flight, so the base does not follow their queue upwards. An overload
 * from another source does raise the base, until the next short round trip.
 */
final class CongestionDetector {
    private static final long QUEUEING_NANOS_MAX = 100_000_000L;
    private static final long WINDOW_NANOS = 60_000_000_000L;

    private long baseNanos = Long.MAX_VALUE;
    private boolean isCongested;

    // The window begins with the first congested round trip.
    private long windowStartNanos;
    private long shortestInWindowNanos;

    boolean isCongested() {
        return isCongested;
    }

    /** The next round trip becomes the base. */
    void resetBase() {
        baseNanos = Long.MAX_VALUE;
        shortestInWindowNanos = Long.MAX_VALUE;
    }

    void onRoundTrip(long nanos, long now) {
        shortestInWindowNanos = Math.min(shortestInWindowNanos, nanos);
        boolean isBaseExpired = isCongested && now - windowStartNanos >= WINDOW_NANOS;
        baseNanos = isBaseExpired ? shortestInWindowNanos : Math.min(baseNanos, nanos);
        if (isBaseExpired || !isCongested) {
            windowStartNanos = now;
            shortestInWindowNanos = nanos;
        }
        isCongested = nanos - baseNanos > QUEUEING_NANOS_MAX;
    }
}
