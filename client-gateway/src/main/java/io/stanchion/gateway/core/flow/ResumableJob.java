package io.stanchion.gateway.core.flow;

import io.netty.util.concurrent.FastThreadLocal;
import io.stanchion.limit.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Work on an event loop that can stop between two operations, such as the input of a connection. It stops when its {@link TimeSliceScheduler} is used up,
 * or for {@link Backpressure}, and the share resumes it later. Owned by the event loop.
 */
public final class ResumableJob {
    private static final FastThreadLocal<@Nullable ResumableJob> RUNNING = new FastThreadLocal<>();

    /** Copying this much takes far longer than reading the clock. */
    private static final int UNTIMED_BYTES_MAX = 64 << 10;

    private final Backpressure backpressure;
    private final Runnable work;
    private TimeSliceScheduler share;

    /** The job that was running on this thread when this one began. */
    private @Nullable ResumableJob outer;

    /** Above 1 if the work has called its own job. */
    private int depth;

    /** At most one for each other thread. Null if there are none, which saves memory for idle connections. */
    private @Nullable List<Runnable> wakeUps;

    private long beganNanos;
    private long operationBeganNanos;
    private long untimedBytes;
    private long creditNanos;
    private volatile boolean isWaiting;

    /** @param work continues where it has stopped, until it is done or {@link #mayContinue} returns false */
    public ResumableJob(TimeSliceScheduler share, Backpressure.Policy policy, Runnable work) {
        this.share = share;
        this.backpressure = new Backpressure(policy);
        this.work = work;
    }

    /** Null if the calling thread runs no job. */
    static @Nullable ResumableJob running() {
        return RUNNING.getIfExists();
    }

    /** Whether the running job, if any, has time to copy this many bytes. An operation with a large fan-out queues the rest. */
    public static boolean hasTimeToCopy(int bytes) {
        ResumableJob job = running();
        if (job == null) {
            return true;
        }
        job.untimedBytes += bytes;
        if (job.untimedBytes > UNTIMED_BYTES_MAX && job.hasTime(job.share.nanoTime())) {
            job.untimedBytes = 0;
        }
        return job.untimedBytes <= UNTIMED_BYTES_MAX;
    }

    /**
     * Wakes another thread when the running job stops, or at once if there is none. A job stops after one read or one turn. Woken by the first
     * message, the other thread would make a system call for every few messages.
     *
     * @param wakeUp the same instance for the same thread, so that it runs once
     */
    public static void wakeAtEnd(Runnable wakeUp) {
        ResumableJob job = running();
        if (job == null) {
            wakeUp.run();
            return;
        }
        if (job.wakeUps == null) {
            job.wakeUps = new ArrayList<>();
        }
        if (!job.wakeUps.contains(wakeUp)) {
            job.wakeUps.add(wakeUp);
        }
    }

    Backpressure backpressure() {
        return backpressure;
    }

    TimeSliceScheduler share() {
        return share;
    }

    /** Runs the work now if the account has time, and otherwise in a later turn. */
    public void run() {
        if (tryBegin()) {
            try {
                work.run();
            } finally {
                end();
            }
        }
    }

    /** For work that cannot wait: runs it a last time, and lets its account borrow the time of its next ten turns. */
    public void finish() {
        creditNanos = TimeSliceScheduler.DEBT_NANOS_MAX;
        resume();
        stopWaiting();
    }

    /** Like {@link #run}, for a caller that does the work itself and then calls {@link #end}. Returns false if the job waits. */
    public boolean tryBegin() {
        if (isWaiting || leftNanos() <= 0) {
            await();
            return false;
        }
        if (depth++ == 0) {
            outer = running();
            RUNNING.set(this);
            beganNanos = share.nanoTime();
            operationBeganNanos = beganNanos;
            untimedBytes = 0;
        }
        return true;
    }

    public void end() {
        if (--depth == 0) {
            chargeShare();
            RUNNING.set(outer);
            outer = null;
            List<Runnable> due = wakeUps;
            if (due != null) {
                wakeUps = null;
                due.forEach(Runnable::run);
            }
        }
    }

    private void chargeShare() {
        long now = share.nanoTime();
        share.charge(now - beganNanos);
        beganNanos = now;
        endOperation(now);
    }

    private void endOperation(long nowNanos) {
        share.exports().onOperation(operationBeganNanos, nowNanos);
        operationBeganNanos = nowNanos;
    }

    /** To be called between two operations. After false, the job waits, and the work must return. */
    public boolean mayContinue() {
        return mayContinue(share.nanoTime(), 0);
    }

    /** @param nextBytes the size of the message that the next operation publishes */
    public boolean mayContinue(long nowNanos, int nextBytes) {
        endOperation(nowNanos);
        if (!isWaiting && (backpressure.tryPause(share, nowNanos, nextBytes) || !hasTime(nowNanos))) {
            await();
        }
        return !isWaiting;
    }

    private boolean hasTime(long nowNanos) {
        return depth > 0 && nowNanos - beganNanos < leftNanos();
    }

    private long leftNanos() {
        return share.leftNanos() + creditNanos;
    }

    /** The listener learns of the start of each pause for {@link Backpressure}. */
    public void reportPausesTo(Consumer<Limit> listener) {
        backpressure.reportPausesTo(listener);
    }

    /** From now on, the job waits only for its turns. */
    public void disableBackpressure() {
        backpressure.disable();
    }

    /** Any thread. */
    public boolean isWaiting() {
        return isWaiting;
    }

    /** Charges all further time to another share, for example after a login. */
    public void moveTo(TimeSliceScheduler other) {
        if (depth > 0) {
            chargeShare();
        }
        if (isWaiting) {
            share.remove(this);
            other.add(this);
        }
        share = other;
    }

    /** The work is not resumed. */
    public void stopWaiting() {
        isWaiting = false;
        share.remove(this);
    }

    private void await() {
        isWaiting = true;
        share.add(this);
    }

    boolean isReady(long nowNanos) {
        return isWaiting && backpressure.tryResume(share, nowNanos);
    }

    void resume() {
        stopWaiting();
        run();
    }
}
