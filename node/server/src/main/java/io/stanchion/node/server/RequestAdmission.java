package io.stanchion.node.server;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Decides whether requests from the external NATS server go to the log. They block while the log is full, or while it is uncertain whether
 * this node still leads. When another node leads, they are dropped, because that node has received them too. Thread-safe.
 */
final class RequestAdmission {
    private final BooleanSupplier clear;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile boolean open;

    /** @param clear whether requests can go to the log at once; {@link #wakeWaiters} must be called after it has changed */
    RequestAdmission(BooleanSupplier clear) {
        this.clear = clear;
    }

    boolean isOpen() {
        return open;
    }

    void open() {
        open = true;
        wakeWaiters();
    }

    void close() {
        open = false;
        wakeWaiters();
    }

    /** Wakes waiting requests, which check again. */
    void wakeWaiters() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Blocks until a request may go to the log; false if it must be dropped. */
    boolean await() {
        if (open && clear.getAsBoolean()) {
            return true;
        }
        lock.lock();
        try {
            while (open && !clear.getAsBoolean()) {
                var unused = changed.await(1, TimeUnit.SECONDS);
            }
            return open;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }
}
