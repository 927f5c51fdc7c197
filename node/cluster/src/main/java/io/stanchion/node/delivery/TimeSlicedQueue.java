package io.stanchion.node.delivery;

import io.stanchion.fair.FairQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One kind of work that accounts cause on the thread {@code leader-term}. It gets a slice of each iteration, in which accounts and their users take
 * turns by the time that they have used. Owned by that thread.
 */
final class TimeSlicedQueue<T> {
    private static final long SLICE_NANOS = 5_000_000L;
    private static final int SLICE_TURNS_MAX = 256;

    private final FairQueue<T> queue = new FairQueue<>();
    private final LeaderClocks clocks;
    private final BooleanSupplier mayRun;
    private final Consumer<T> action;

    /** @param mayRun asked before each turn, and once in an empty slice */
    TimeSlicedQueue(LeaderClocks clocks, BooleanSupplier mayRun, Consumer<T> action) {
        this.clocks = clocks;
        this.mayRun = mayRun;
        this.action = action;
    }

    /** See {@link FairQueue#add}. */
    void add(String account, Object user, T item) {
        queue.add(account, user, item);
    }

    /** For items that keep their order within the account. */
    void add(String account, T item) {
        queue.add(account, account, item);
    }

    /** Returns whether more can run at once. */
    boolean runSlice() {
        long start = clocks.monotonicNanos();
        long now = start;
        for (int i = 0; i < SLICE_TURNS_MAX && now - start < SLICE_NANOS; i++) {
            var turn = mayRun.getAsBoolean() ? queue.poll() : null;
            if (turn == null) {
                return false;
            }
            long before = now;
            action.accept(turn.item());
            now = clocks.monotonicNanos();
            turn.end(now - before);
        }
        return !queue.isEmpty();
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }
}
