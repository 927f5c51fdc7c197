package io.stanchion.node.delivery;

import io.stanchion.raftsm.effect.Effect;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Passes the effects of entries from the apply thread to the thread {@code leader-term}, in log order. Thread-safe.
 *
 * <p>The queue is bounded {@link #bound(boolean) while the leader may deliver}. While the leader may not deliver, the queue is unbounded:
 * the leader then waits for an answer from the log, which comes through apply, so apply must not wait for the leader. The windows of the
 * subscriptions limit how much can be queued.
 */
final class EffectQueue {
    private final int max;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition filled = lock.newCondition();
    private final Condition roomy = lock.newCondition();
    private final ArrayDeque<List<Effect>> entries = new ArrayDeque<>();
    private volatile boolean bounded = true;

    EffectQueue(int max) {
        this.max = max;
    }

    /** Adds the effects of one entry. Waits for capacity up to the timeout; returns false, and adds nothing, if there was none. */
    boolean offer(List<Effect> ofOneEntry, long timeout, TimeUnit unit) throws InterruptedException {
        long nanos = unit.toNanos(timeout);
        lock.lockInterruptibly();
        try {
            while (bounded && entries.size() >= max) {
                if (nanos <= 0) {
                    return false;
                }
                nanos = roomy.awaitNanos(nanos);
            }
            add(ofOneEntry);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Turns the bound on or off. */
    void bound(boolean holds) {
        if (holds == bounded) {
            return;
        }
        lock.lock();
        try {
            bounded = holds;
            roomy.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Wakes the thread that waits in {@link #poll(long)}. */
    void wake() {
        lock.lock();
        try {
            if (entries.isEmpty()) {
                add(List.of());
            }
        } finally {
            lock.unlock();
        }
    }

    private void add(List<Effect> ofOneEntry) {
        entries.add(ofOneEntry);

        filled.signal();
    }

    /** Removes the next effects. Waits up to the timeout; null if there were none. */
    @Nullable
    List<Effect> poll(long timeoutNanos) throws InterruptedException {
        long nanos = timeoutNanos;
        lock.lockInterruptibly();
        try {
            while (entries.isEmpty() && nanos > 0) {
                nanos = filled.awaitNanos(nanos);
            }
            return take();
        } finally {
            lock.unlock();
        }
    }

    @Nullable
    List<Effect> poll() {
        lock.lock();
        try {
            return take();
        } finally {
            lock.unlock();
        }
    }

    private @Nullable List<Effect> take() {
        List<Effect> next = entries.poll();

        if (entries.size() < max) {
            roomy.signal();
        }
        return next;
    }

    boolean isEmpty() {
        return size() == 0;
    }

    int size() {
        lock.lock();
        try {
            return entries.size();
        } finally {
            lock.unlock();
        }
    }
}
