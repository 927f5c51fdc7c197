package io.stanchion.thread;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;

/**
 * Creates all threads of the product. Each has a name for thread dumps and logs. Nearly all are daemon threads, so that a hanging task cannot
 * keep the JVM alive. An uncaught exception goes to the default handler of the JVM.
 */
public final class Threads {
    private Threads() {}

    public static void startDaemon(String name, Runnable task) {
        newDaemon(name, task).start();
    }

    public static Thread newDaemon(String name, Runnable task) {
        return asDaemon(newThread(name, task));
    }

    /** For work that its creator or the JVM waits for. The thread is a daemon only if the current thread is one. */
    public static Thread newThread(String name, Runnable task) {
        return new Thread(task, name);
    }

    /** An executor with one daemon thread. */
    public static ScheduledExecutorService newScheduler(String name) {
        return Executors.newSingleThreadScheduledExecutor(daemons(name));
    }

    /** Daemon threads that all have this name. */
    public static ThreadFactory daemons(String name) {
        return task -> newDaemon(name, task);
    }

    /**
     * Daemon threads for event loops and pools, with the numbers of the pool and of the thread: {@code nats-io-3-1}. Each is a
     * {@link FastThreadLocalThread}, which Netty needs for its caches of buffers.
     */
    public static ThreadFactory numberedDaemons(String name) {
        return new DefaultThreadFactory(name, true);
    }

    /** Like {@link #numberedDaemons}, for a single event loop whose name is unique without numbers. */
    public static ThreadFactory eventLoopDaemon(String name) {
        return task -> asDaemon(new FastThreadLocalThread(task, name));
    }

    private static Thread asDaemon(Thread thread) {
        thread.setDaemon(true);
        return thread;
    }
}
