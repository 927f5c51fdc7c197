package io.stanchion.gateway.core.flow;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Runs tasks in order as one {@link ResumableJob}. The caller bounds their number. Owned by the event loop. */
public final class ResumableTaskQueue {
    /** Linked, so that it keeps no memory after a burst. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private final ResumableJob job;
    private boolean isRunning;

    public ResumableTaskQueue(TimeSliceScheduler share, Backpressure.Policy policy) {
        this.job = new ResumableJob(share, policy, this::runTasks);
    }

    /** The task waits for {@link #run}. */
    public void add(Runnable task) {
        tasks.add(task);
    }

    /** Runs as many tasks as the account has time for, and the others in its later turns. */
    public void run() {
        if (!isRunning && !tasks.isEmpty()) {
            job.run();
        }
    }

    public void execute(Runnable task) {
        add(task);
        run();
    }

    public boolean isEmpty() {
        return tasks.isEmpty();
    }

    /** See {@link ResumableJob#moveTo}. */
    public void moveTo(TimeSliceScheduler share) {
        job.moveTo(share);
    }

    private void runTasks() {
        isRunning = true;
        try {
            while (!tasks.isEmpty() && job.mayContinue()) {
                tasks.remove().run();
            }
        } finally {
            isRunning = false;
        }
    }
}
