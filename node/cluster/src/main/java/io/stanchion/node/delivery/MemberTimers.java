package io.stanchion.node.delivery;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One timer for each member, on the log's clock. A due timer waits behind the acks and pulls that its account has sent in time. Owned by the
 * thread {@code leader-term}.
 */
final class MemberTimers {
    private final DeadlineQueue<Long> deadlines = new DeadlineQueue<>();
    private final Set<Long> due = new HashSet<>();
    private final TimeSlicedQueue<Runnable> tasks;
    private final Listener listener;

    /** Knows the members. */
    interface Listener {
        /** Null if the member is gone. */
        @Nullable
        String accountOf(long member);

        void onTimer(long member);
    }

    MemberTimers(TimeSlicedQueue<Runnable> tasks, Listener listener) {
        this.tasks = tasks;
        this.listener = listener;
    }

    /** An earlier time stays in force. */
    void arm(long member, long nanos) {
        if (nanos < deadlines.of(member)) {
            deadlines.set(member, nanos);
        }
    }

    boolean isArmed(long member) {
        return due.contains(member) || deadlines.of(member) != DeadlineQueue.NONE;
    }

    void cancel(long member) {
        deadlines.remove(member);
    }

    /** The next deadline, or {@link DeadlineQueue#NONE}. */
    long next() {
        return deadlines.earliest();
    }

    void queueDue(long nowNanos) {
        for (Long next = deadlines.pollDue(nowNanos); next != null; next = deadlines.pollDue(nowNanos)) {
            long member = next;
            String account = listener.accountOf(member);
            if (account != null && due.add(member)) {
                tasks.add(account, () -> {
                    due.remove(member);
                    listener.onTimer(member);
                });
            }
        }
    }
}
