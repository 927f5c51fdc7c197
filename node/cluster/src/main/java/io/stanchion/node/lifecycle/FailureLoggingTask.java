package io.stanchion.node.lifecycle;

import io.stanchion.gateway.core.OnDemandPoll;
import io.stanchion.gateway.core.Timers;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps a periodic task so that it keeps running after a failure; a Java timer would cancel it. The first of several failures in a row is
 * logged, and their number at the end. Owned by the thread of the timer.
 */
public final class FailureLoggingTask implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(FailureLoggingTask.class);

    private final String name;
    private final Runnable task;
    private long failures;

    public FailureLoggingTask(String name, Runnable task) {
        this.name = name;
        this.task = task;
    }

    /** Repeats a task until the timer is shut down. The period counts from the end of a run. */
    public static void schedule(
            ScheduledExecutorService timer, String name, Runnable task, long delayMillis, long periodMillis) {
        var unused = timer.scheduleWithFixedDelay(
                new FailureLoggingTask(name, task), delayMillis, periodMillis, TimeUnit.MILLISECONDS);
    }

    /** The task of an {@link OnDemandPoll}, with the same logging. It runs again after a failure. */
    public static OnDemandPoll onDemand(Timers timers, String name, BooleanSupplier task, long periodMillis) {
        AtomicBoolean hasWork = new AtomicBoolean();
        FailureLoggingTask logged = new FailureLoggingTask(name, () -> hasWork.set(task.getAsBoolean()));
        return new OnDemandPoll(timers, periodMillis, () -> {
            hasWork.set(true);
            logged.run();
            return hasWork.get();
        });
    }

    /** Runs a task at once, and then every day. */
    public static void daily(ScheduledExecutorService timer, String name, Runnable task) {
        schedule(timer, name, task, 0, TimeUnit.DAYS.toMillis(1));
    }

    @Override
    public void run() {
        try {
            task.run();
        } catch (RuntimeException e) {
            if (failures++ == 0) {
                log.error("{} has failed, and is tried again", name, e);
            }
            return;
        }
        if (failures > 0) {
            log.info("{} works again failures={}", name, failures);
            failures = 0;
        }
    }
}
