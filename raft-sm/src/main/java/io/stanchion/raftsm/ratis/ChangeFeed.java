package io.stanchion.raftsm.ratis;

import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.view.ChangeTracker;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/**
 * Tells one reader what apply has changed, so that it can keep a copy of the state elsewhere. Apply never waits for that copy. Without a
 * reader, nothing is tracked. Thread-safe.
 */
public final class ChangeFeed {
    private final Lock changing;

    // Guarded by changing
    private final ChangeTracker tracker;
    private long changedIndex;

    /** The messages of all entries up to this one can be read. Guarded by this object. */
    private long readableIndex;

    /** @param changing held while an entry changes the state */
    ChangeFeed(MachineState state, Lock changing, long index) {
        this.changing = changing;
        tracker = new ChangeTracker(state);
        changedIndex = index;
        readableIndex = index;
    }

    /** Called with the lock that guards the state. */
    void onChanged(long index) {
        changedIndex = index;
    }

    synchronized void onReadable(long index) {
        readableIndex = index;
        notifyAll();
    }

    /** Waits until an entry after this one is applied. Returns false after the timeout. */
    public synchronized boolean awaitEntryAfter(long index, long timeoutNanos) throws InterruptedException {
        long end = System.nanoTime() + timeoutNanos;
        for (long left = timeoutNanos; readableIndex <= index && left > 0; left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return readableIndex > index;
    }

    /**
     * Passes on what has changed since the last call; everything at the first call. The messages of the changed channels can be read when
     * this returns.
     *
     * @param copy runs between two entries, and holds up apply
     */
    public void drainTo(Consumer<ChangeTracker.Changed> copy) throws InterruptedException {
        long index;
        changing.lockInterruptibly();
        try {
            index = changedIndex;
            copy.accept(tracker.drain(index));
        } finally {
            changing.unlock();
        }
        awaitReadable(index);
    }

    private synchronized void awaitReadable(long index) throws InterruptedException {
        while (readableIndex < index) {
            wait();
        }
    }

    /** Stops tracking. The next {@link #drainTo} passes on everything. */
    public void reset() {
        changing.lock();
        try {
            tracker.reset();
        } finally {
            changing.unlock();
        }
    }
}
