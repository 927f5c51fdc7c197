package io.stanchion.gateway.core.flow;

import io.stanchion.limit.LimitCounters;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs tasks in order as one {@link ResumableJob}. The caller bounds their number. Owned by the event loop. */
public final class ResumableTaskQueue {
    /** Linked, so that it keeps no memory after a burst. */
    private final Queue<BooleanSupplier> tasks = new ConcurrentLinkedQueue<>();

    private final ResumableJob job;

    /** The task that has further steps. */
    private @Nullable BooleanSupplier unfinished;

    private boolean isRunning;

    public ResumableTaskQueue(TimeSliceScheduler share, Backpressure.Policy policy) {
        this.job = new ResumableJob(share, policy, this::runTasks);
    }

    /** Records each pause for {@link Backpressure}. */
    public ResumableTaskQueue reportingPauses(LimitCounters counters, String what) {
        job.reportPausesTo(limit -> counters.record(limit, "{} are paused", what));
        return this;
    }

    /** Any thread. The task waits for {@link #run}. */
    public void add(Runnable task) {
        addSteps(() -> {
            task.run();
            return false;
        });
    }

    /** Adds a task that repeats a step until the step returns false. A turn can end after any step. */
    public void addSteps(BooleanSupplier step) {
        tasks.add(step);
    }

    /** Runs as many tasks as the account has time for, and the others in its later turns. */
    public void run() {
        if (!isRunning && !isEmpty()) {
            job.run();
        }
    }

    public void execute(Runnable task) {
        add(task);
        run();
    }

    public boolean isEmpty() {
        return unfinished == null && tasks.isEmpty();
    }

    /** See {@link ResumableJob#moveTo}. */
    public void moveTo(TimeSliceScheduler share) {
        job.moveTo(share);
    }

    private void runTasks() {
        isRunning = true;
        try {
            while (!isEmpty() && job.mayContinue()) {
                BooleanSupplier step = unfinished == null ? tasks.remove() : unfinished;
                unfinished = null;
                if (step.getAsBoolean()) {
                    unfinished = step;
                }
            }
        } finally {
            isRunning = false;
        }
    }
}
