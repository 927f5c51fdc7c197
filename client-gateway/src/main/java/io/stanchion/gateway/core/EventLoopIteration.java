package io.stanchion.gateway.core;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The current iteration of an event loop, in which it reads client input and then runs its tasks. Work that runs once at the end of the
 * iteration can batch all of that input, and needs no other thread.
 */
public final class EventLoopIteration {
    private static final FastThreadLocal<EventLoopIteration> CURRENT = new FastThreadLocal<>();

    private final EventExecutor loop;
    private @Nullable Runnable last;

    private EventLoopIteration(EventExecutor loop) {
        this.loop = loop;
    }

    /** Must be called once by the thread of each loop that reads from clients. */
    public static void begin(EventExecutor loop) {
        CURRENT.set(new EventLoopIteration(loop));
    }

    /**
     * Runs a task on the calling thread at the end of its iteration; only once if the task is submitted several times in a row. Returns
     * false, and drops the task, if the thread is not a client event loop.
     */
    public static boolean runOnceAtEnd(Runnable task) {
        EventLoopIteration iteration = CURRENT.getIfExists();
        return iteration != null && iteration.add(task);
    }

    /** Like {@link #runOnceAtEnd}, but runs the task after a delay, once for each call. */
    public static boolean runLater(long delayMillis, Runnable task) {
        EventLoopIteration iteration = CURRENT.getIfExists();
        if (iteration == null) {
            return false;
        }
        try {
            var unused = iteration.loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
            return true;
        } catch (RejectedExecutionException e) {
            return false; // the loop ends
        }
    }

    private boolean add(Runnable task) {
        if (task == last) {
            return true;
        }
        try {
            loop.execute(() -> run(task));
            last = task;
            return true;
        } catch (RejectedExecutionException e) {
            return false; // the loop ends
        }
    }

    private void run(Runnable task) {
        last = null;
        task.run();
    }
}
