package io.stanchion.fair;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs the tasks of a {@link FairQueue}, with a thread for each slot. Threads start on demand, and end when idle. Thread-safe. */
public final class FairExecutor implements AutoCloseable {
    private static final long IDLE_SECONDS = 5;

    private final Executor threads;
    private final LongSupplier nanoTime;

    // Guarded by this.
    private final FairQueue<Runnable> tasks;
    private boolean isClosed;

    /** A task that may have to wait for more than its turn. The later tasks of its user wait behind it. */
    public interface ConditionalTask extends Runnable {
        /** Called with the lock of the executor. After false, the caller must arrange a call of {@link FairExecutor#startReady}. */
        boolean isReady();
    }

    public FairExecutor(ThreadFactory threads, ConcurrencyLimits slots) {
        this(newPool(threads, slots.total()), slots, System::nanoTime);
    }

    public FairExecutor(Executor threads, ConcurrencyLimits slots, LongSupplier nanoTime) {
        this.threads = threads;
        this.tasks = new FairQueue<>(slots);
        this.nanoTime = nanoTime;
    }

    /** Threads for the turns of a {@link FairQueue}. They drop their tasks after a shutdown. */
    public static ExecutorService newPool(ThreadFactory threads, int size) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                size,
                size,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                threads,
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** For an account whose users need not take turns. Before a login, the address of a client stands for its account. */
    public void execute(String account, Runnable task) {
        execute(account, account, task);
    }

    /** See {@link FairQueue#add}. Does nothing after {@link #close}. */
    public void execute(String account, Object user, Runnable task) {
        synchronized (this) {
            if (!isClosed) {
                tasks.add(account, user, task);
            }
        }
        startReady();
    }

    /** Returns false if the task has already started. */
    public synchronized boolean cancel(Runnable task) {
        return tasks.remove(task);
    }

    public synchronized boolean isWaiting(Runnable task) {
        return tasks.contains(task);
    }

    /** Drops the other tasks that have not started, and returns how many remain. The predicate is called with the lock. */
    public synchronized int retainWaiting(Predicate<Runnable> isKept) {
        tasks.retainIf(isKept);
        return tasks.size();
    }

    /** The number of tasks of an account that have not started. */
    public synchronized int waiting(String account) {
        return tasks.size(account);
    }

    /** The number of tasks of a user that have not started. */
    public synchronized int waiting(String account, Object user) {
        return tasks.size(account, user);
    }

    /** Starts the tasks that are ready and have a slot. */
    public void startReady() {
        for (var turn = poll(); turn != null; turn = poll()) {
            var first = turn;
            threads.execute(() -> work(first));
        }
    }

    private synchronized FairQueue<Runnable>.@Nullable Turn poll() {
        return tasks.poll(task -> !(task instanceof ConditionalTask conditional) || conditional.isReady());
    }

    private void work(FairQueue<Runnable>.Turn first) {
        try {
            run(first);
            for (var turn = poll(); turn != null; turn = poll()) {
                startReady(); // the end of one task can admit two: another account's, and the next of its own
                run(turn);
            }
        } finally {
            startReady(); // an exception ends this thread
        }
    }

    private void run(FairQueue<Runnable>.Turn turn) {
        long start = nanoTime.getAsLong();
        try {
            turn.item().run();
        } finally {
            synchronized (this) {
                turn.end(nanoTime.getAsLong() - start);
            }
        }
    }

    /** Drops the waiting tasks, and returns at once. Running tasks end on their own. */
    @Override
    public synchronized void close() {
        isClosed = true;
        tasks.clear();
        if (threads instanceof ExecutorService pool) {
            pool.shutdown();
        }
    }
}
