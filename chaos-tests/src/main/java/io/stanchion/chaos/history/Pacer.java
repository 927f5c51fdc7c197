package io.stanchion.chaos.history;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;

/**
 * Spaces the requests of one thread, and lowers their rate while the machine is short of CPU time. A fixed rate would starve a node that
 * restarts on two cores. For example, if computing takes twice as long as on an idle machine, 100 requests a second become 50. Each of them also
 * takes longer, so a fault still meets requests in flight.
 */
public final class Pacer {
    /** Even the slowest machine gets a third of the rate. */
    private static final double SLOWDOWN_MAX = 3;

    private final double intervalNanos;
    private final DoubleSupplier slowness;
    private long dueNanos;

    /** @param perSecond the rate on a machine with idle CPUs */
    public Pacer(double perSecond) {
        this(perSecond, StallMeter.ofThisProcess()::currentSlowness, System.nanoTime());
    }

    Pacer(double perSecond, DoubleSupplier slowness, long nowNanos) {
        this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.slowness = slowness;
        this.dueNanos = nowNanos;
    }

    /** Blocks until the next request is due. */
    public void awaitNext() {
        LockSupport.parkNanos(nextDelayNanos(System.nanoTime()));
    }

    /** Requests that a stall has prevented are not made up for, because that burst would hide what the server does by itself. */
    long nextDelayNanos(long nowNanos) {
        long stretchedNanos = (long) (intervalNanos * Math.min(slowness.getAsDouble(), SLOWDOWN_MAX));
        dueNanos = Math.max(dueNanos + stretchedNanos, nowNanos);
        return dueNanos - nowNanos;
    }
}
