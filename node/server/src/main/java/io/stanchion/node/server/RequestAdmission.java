package io.stanchion.node.server;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Decides whether requests from the external NATS server go to the log. They block while the log is full, or while it is uncertain whether
 * this node still leads. When another node leads, they are dropped, because that node has received them too. Thread-safe.
 */
final class RequestAdmission {
    /**
     * How long a confirmation of leadership is reused. It expires by the clock: a leader that was frozen for 10 s finds requests in its
     * socket that its successor has stored already, and may read them before any timer runs.
     */
    static final long CONFIRMATION_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final BooleanSupplier hasRoom;
    private final LongPredicate ledAt;
    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile boolean open;
    private volatile long confirmedUntilNanos;

    /**
     * Call {@link #wakeWaiters} when one of the two conditions may have become true.
     *
     * @param hasRoom whether the log takes requests at once
     * @param ledAt whether no other node can have been elected by the given time
     */
    RequestAdmission(BooleanSupplier hasRoom, LongPredicate ledAt, LongSupplier nanoTime) {
        this.hasRoom = hasRoom;
        this.ledAt = ledAt;
        this.nanoTime = nanoTime;
        this.confirmedUntilNanos = nanoTime.getAsLong();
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
        long arrival = nanoTime.getAsLong(); // a leader that is elected later does not receive this request
        if (open && isClear(arrival)) {
            return true;
        }
        lock.lock();
        try {
            while (open && !isClear(arrival)) {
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

    private boolean isClear(long arrival) {
        if (arrival - confirmedUntilNanos >= 0) {
            if (!ledAt.test(arrival)) {
                return false;
            }
            confirmedUntilNanos = arrival + CONFIRMATION_NANOS;
        }
        return hasRoom.getAsBoolean();
    }
}
