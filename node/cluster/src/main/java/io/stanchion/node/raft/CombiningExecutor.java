package io.stanchion.node.raft;

import io.stanchion.thread.Threads;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A worker thread with flat combining: while the worker is idle, a thread that submits a small piece of work runs that piece itself. Waking
 * the worker would cost more than the work. Only one thread works at a time. Thread-safe.
 */
final class CombiningExecutor implements AutoCloseable {
    private final Work work;
    private final Consumer<Throwable> onFault;
    private final Thread thread;
    private final ReentrantLock lock = new ReentrantLock();

    /** The worker checks for work once more after setting this, so no wake-up is lost. */
    private volatile boolean isIdle;

    /** How long the worker stays idle. Guarded by the lock. */
    private long idleNanos;

    private volatile boolean closed;

    /** The work to run. Calls never overlap. */
    interface Work {
        /** Does what can be done now. Returns whether there was anything. */
        boolean runOnce();

        /** The time until work is due, unless more is submitted; 0 if work is due now. */
        long idleNanos();
    }

    /** @param onFault receives an exception thrown by the work; the worker then exits */
    CombiningExecutor(String name, Work work, Consumer<Throwable> onFault) {
        this.work = work;
        this.onFault = onFault;
        this.thread = Threads.newDaemon(name, this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!closed) {
                if (!runOnce()) {
                    rest();
                }
            }
        } catch (RuntimeException | Error e) {
            onFault.accept(e);
        }
    }

    /** Whether the calling thread is the one that works now. */
    boolean isHeldByCurrentThread() {
        return lock.isHeldByCurrentThread();
    }

    /** Waits for the lock, and runs {@link Work#runOnce} on the calling thread. */
    boolean runOnce() {
        lock.lock();
        try {
            return work.runOnce();
        } finally {
            lock.unlock();
        }
    }

    private void rest() {
        isIdle = true;
        long nanos;
        lock.lock();
        try {
            nanos = work.idleNanos();
            idleNanos = nanos;
        } finally {
            lock.unlock();
        }
        if (nanos > 0 && !closed) {
            LockSupport.parkNanos(this, nanos);
        }
        isIdle = false;
    }

    /** Signals the worker that there is work. */
    void wake() {
        if (isIdle) {
            LockSupport.unpark(thread);
        }
    }

    /** Runs a step on the calling thread if the worker is idle. Otherwise the worker picks the work up. */
    void combine(Runnable step) {
        if (!isIdle || lock.isHeldByCurrentThread()) {
            return; // the thread that is working checks again when it finishes
        }
        if (!lock.tryLock()) {
            LockSupport.unpark(thread);
            return;
        }
        boolean isMore;
        try {
            step.run();
            isMore = work.idleNanos() < idleNanos;
        } catch (RuntimeException | Error e) {
            close();
            onFault.accept(e);
            return;
        } finally {
            lock.unlock();
        }
        if (isMore) {
            LockSupport.unpark(thread);
        }
    }

    /** The worker exits after its current iteration. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
