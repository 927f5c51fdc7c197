package io.stanchion.gateway.core.flow;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Runs tasks in order as one {@link ResumableJob}. The caller bounds their number. Owned by the event loop. */
public final class ResumableTaskQueue {
    /** Linked, so that it keeps no memory after a burst. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private final ResumableJob job;
    private boolean isRunning;

    private static final class Repeated implements Runnable {
        private final Runnable task;
        private int left;

        Repeated(int times, Runnable task) {
            this.left = times;
            this.task = task;
        }

        @Override
        public void run() {
            left--;
            task.run();
        }
    }

    public ResumableTaskQueue(TimeSliceScheduler share, Backpressure.Policy policy) {
        this.job = new ResumableJob(share, policy, this::runTasks);
    }

    /** The task waits for {@link #run}. */
    public void add(Runnable task) {
        tasks.add(task);
    }

    /** Like adding the task this many times, at least once, but it takes only one place in the queue. */
    public void add(int times, Runnable task) {
        add(times > 1 ? new Repeated(times, task) : task);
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
                Runnable next = tasks.element();
                if (!(next instanceof Repeated repeated && repeated.left > 1)) {
                    tasks.remove();
                }
                next.run();
            }
        } finally {
            isRunning = false;
        }
    }
}
