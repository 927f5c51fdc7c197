package io.stanchion.gateway.core;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets an exporter catch up after an importer has held it up. The disconnected clients come back at once, and the delays would add up. So for five
 * seconds, their account may add only 512 subscriptions to imported streams. A client that exceeds this is disconnected again: it then retries,
 * which it would not do for a refused subscription. Thread-safe.
 */
public final class ImporterResubscribeLimit {
    static final long NANOS = TimeUnit.SECONDS.toNanos(5);
    static final int SUBSCRIPTIONS_MAX = 512;

    private final LongSupplier nanoTime;
    private long endNanos;
    private int subscriptions;

    public ImporterResubscribeLimit(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.endNanos = nanoTime.getAsLong();
    }

    /** Does not extend a running probation. */
    public synchronized void begin() {
        if (isOver()) {
            endNanos = nanoTime.getAsLong() + NANOS;
            subscriptions = 0;
        }
    }

    public synchronized boolean trySubscribe() {
        return isOver() || ++subscriptions <= SUBSCRIPTIONS_MAX;
    }

    private boolean isOver() {
        return nanoTime.getAsLong() - endNanos >= 0;
    }
}
