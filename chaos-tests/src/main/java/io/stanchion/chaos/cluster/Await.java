package io.stanchion.chaos.cluster;

import io.stanchion.chaos.history.StallMeter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for other processes. Limits do not count the time that this process has lost in stalls; see {@link StallMeter}. */
public final class Await {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private Await() {}

    /** A blocking call with a timeout. */
    @FunctionalInterface
    public interface TimedWait {
        /** Returns false after a timeout. */
        boolean await(long timeout, TimeUnit unit) throws InterruptedException;
    }

    /** Returns a condition that becomes true when this process has run for that long. */
    public static BooleanSupplier deadline(Duration limit) {
        StallMeter meter = StallMeter.ofThisProcess();
        long deadline = meter.runningNanos() + limit.toNanos();
        return () -> meter.runningNanos() >= deadline;
    }

    /** Repeats a blocking call until it returns true. Returns false when the time is over. */
    public static boolean tryBlocking(Duration limit, TimedWait wait) throws InterruptedException {
        BooleanSupplier isOver = deadline(limit);
        while (!wait.await(STEP_NANOS, TimeUnit.NANOSECONDS)) {
            if (isOver.getAsBoolean()) {
                return false;
            }
        }
        return true;
    }

    /** True as soon as the condition holds, false when the time is over or the thread is interrupted. */
    public static boolean tryUntil(Duration limit, BooleanSupplier condition) {
        BooleanSupplier isOver = deadline(limit);
        while (!condition.getAsBoolean()) {
            if (isOver.getAsBoolean() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(STEP_NANOS);
        }
        return true;
    }

    /** Returns when the condition holds; fails with a sentence made of {@code what} otherwise. */
    public static void until(String what, Duration limit, BooleanSupplier condition) {
        if (!tryUntil(limit, condition)) {
            throw new ClusterException("waited " + limit.toMillis() + " ms without success: " + what);
        }
    }
}
