package io.stanchion.gateway.core.flow;

import io.stanchion.limit.Limit;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * One account on one event loop. Input, output and the removal of subscriptions have separate shares of the time, so that a thousand publishers
 * cannot starve their subscriber. As a backlog, it counts the deliveries that wait for this loop. Thread-safe; the loop owns the shares.
 */
public final class AccountTimeShares implements OutputBacklog {
    /** The loop writes this many small messages in about one turn. */
    private static final int CONGESTED_DELIVERIES = 32 << 10;

    private static final int FULL_DELIVERIES = 4 * CONGESTED_DELIVERIES;

    private final TimeSliceScheduler decoding;
    private final TimeSliceScheduler input;
    private final TimeSliceScheduler output;
    private final TimeSliceScheduler cleanup;
    private final AtomicInteger queuedDeliveries = new AtomicInteger();

    public AccountTimeShares(ScheduledExecutorService loop, LongSupplier nanoTime) {
        this.decoding = new TimeSliceScheduler(loop, nanoTime);
        this.input = new TimeSliceScheduler(loop, nanoTime);
        this.output = new TimeSliceScheduler(loop, nanoTime);
        this.cleanup = new TimeSliceScheduler(loop, nanoTime);
    }

    /** For TLS and WebSocket. It includes the time of the operations that run at once. */
    public TimeSliceScheduler decoding() {
        return decoding;
    }

    public TimeSliceScheduler input() {
        return input;
    }

    public TimeSliceScheduler output() {
        return output;
    }

    public TimeSliceScheduler cleanup() {
        return cleanup;
    }

    public int queuedDeliveries() {
        return queuedDeliveries.get();
    }

    void countDeliveries(int change) {
        queuedDeliveries.addAndGet(change);
    }

    @Override
    public boolean isCongested() {
        return queuedDeliveries() >= CONGESTED_DELIVERIES;
    }

    @Override
    public Limit limit() {
        return Limit.DELIVERY_BACKLOG;
    }

    @Override
    public boolean isFull() {
        return queuedDeliveries() >= FULL_DELIVERIES;
    }
}
