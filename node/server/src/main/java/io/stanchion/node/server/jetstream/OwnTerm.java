package io.stanchion.node.server.jetstream;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The latest term in which this node has led. The leader of a term publishes the advisories and the republished messages of its entries, also if it
 * applies the last entries after it has stepped down. A term has one leader, so nothing is published twice. Thread-safe.
 */
final class OwnTerm {
    /** A node that was cut off for longer counts as failed. Its messages would arrive long after those of the next leader. */
    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier nanoTime;
    private long term = -1;
    private boolean isLeading;
    private long endedNanos;

    OwnTerm(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized void begin(long begun) {
        term = begun;
        isLeading = true;
    }

    synchronized void end() {
        if (isLeading) {
            isLeading = false;
            endedNanos = nanoTime.getAsLong();
        }
    }

    synchronized boolean publishesFor(long entryTerm) {
        return entryTerm == term && (isLeading || nanoTime.getAsLong() - endedNanos < GRACE_NANOS);
    }
}
