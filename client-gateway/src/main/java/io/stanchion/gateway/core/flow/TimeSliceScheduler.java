package io.stanchion.gateway.core.flow;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time of one account on an event loop. Its {@link ResumableJob}s run at once, without a queue, until they have used 10 ms. Then they wait in order
 * while the loop serves its other sockets, and each iteration grants another 10 ms. An operation of 50 ms so costs five iterations (deficit
 * round-robin). Owned by the event loop.
 *
 * <p>A {@link io.stanchion.fair.FairQueue} does not fit here: Netty chooses which socket is read, and queuing each read would copy all input.
 */
public final class TimeSliceScheduler {
    public static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The measured time may include a pause of the process. */
    static final long DEBT_NANOS_MAX = 10 * TURN_NANOS;

    private static final long BACKLOG_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ScheduledExecutorService loop;
    private final LongSupplier nanoTime;
    private final Set<ResumableJob> waiting = new LinkedHashSet<>();

    /** The backlogs that jobs of this account have found full. */
    private final Set<OutputBacklog> filled = new HashSet<>();

    private final ExportFanOutLimiter exports = new ExportFanOutLimiter();

    private long leftNanos = TURN_NANOS;
    private boolean isScheduled;
    private long scheduledNanos;

    public TimeSliceScheduler(ScheduledExecutorService loop, LongSupplier nanoTime) {
        this.loop = loop;
        this.nanoTime = nanoTime;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    long leftNanos() {
        return leftNanos;
    }

    ExportFanOutLimiter exports() {
        return exports;
    }

    void charge(long nanos) {
        leftNanos = Math.max(-DEBT_NANOS_MAX, leftNanos - nanos);
    }

    void onFull(OutputBacklog backlog) {
        if (filled.add(backlog)) {
            filled.removeIf(each -> !each.isFull());
        }
    }

    @Nullable
    OutputBacklog findFullBacklog() {
        if (!filled.isEmpty()) {
            filled.removeIf(each -> !each.isFull());
        }
        return filled.isEmpty() ? null : filled.iterator().next();
    }

    void add(ResumableJob job) {
        waiting.add(job);
        scheduleTurn(0);
    }

    void remove(ResumableJob job) {
        waiting.remove(job);
    }

    /** Netty reads its sockets before it runs a scheduled task. Tasks from {@code execute} can keep it from reading for a second. */
    private void scheduleTurn(long delayNanos) {
        if (!isScheduled && !loop.isShutdown()) {
            isScheduled = true;
            scheduledNanos = nanoTime();
            var unused = loop.schedule(this::takeTurn, delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    /** A job that waits for a backlog keeps its place, so the publishers of a congested queue take turns too. */
    private void takeTurn() {
        long now = nanoTime();
        if (leftNanos <= 0) {
            exports.onWaited(now - scheduledNanos);
        }
        leftNanos = Math.min(TURN_NANOS, leftNanos + TURN_NANOS);
        try {
            for (ResumableJob job : waiting.toArray(ResumableJob[]::new)) {
                if (leftNanos > 0 && job.isReady(now)) {
                    job.resume();
                }
            }
        } finally {
            isScheduled = false;
            if (!waiting.isEmpty()) {
                scheduleTurn(leftNanos > 0 ? BACKLOG_POLL_NANOS : 0);
            }
        }
    }
}
