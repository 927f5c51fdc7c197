package io.stanchion.gateway.core;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * A periodic task that has a timer only while it has work, so that an idle node does not wake up for it. Thread-safe.
 *
 * <p>No request is lost: a run begins after each {@link #request}, within one period. So change the state first, and request afterwards.
 */
public final class OnDemandPoll {
    private final Timers timers;
    private final long periodMillis;
    private final BooleanSupplier task;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /**
     * @param timers must run all tasks on one thread, unless the task is thread-safe
     * @param task returns whether it must run again. It also runs again after an exception
     */
    public OnDemandPoll(Timers timers, long periodMillis, BooleanSupplier task) {
        this.timers = timers;
        this.periodMillis = periodMillis;
        this.task = task;
    }

    /** Costs one volatile read if a run is scheduled already. */
    public void request() {
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            timers.schedule(periodMillis, this::run);
        }
    }

    private void run() {
        isScheduled.set(false); // before the task reads any state
        boolean hasWork = true;
        try {
            hasWork = task.getAsBoolean();
        } finally {
            if (hasWork) {
                request();
            }
        }
    }
}
