package io.stanchion.raftsm.delivery;

import io.stanchion.limit.Limit;
import io.stanchion.raftsm.delivery.state.ConsumerState;

/** The leader's side of the {@link Dispatchers}, which call it synchronously on their owner's thread. */
public interface DeliverySink {
    /** Sends these messages, in the order of the calls. */
    void deliver(Delivery delivery);

    /**
     * Like {@link #deliver}, for a consumer of a view. Sends only the messages that have the name of the view as their subject, and passes the
     * others to {@link SkippedMessages#onLookedUp}. The default sends nothing.
     */
    default void deliverMatches(long consumer, Delivery delivery) {}

    /**
     * Ends the {@link PrefetchBuffer} of this subscription. {@link PrefetchProgressHandler#onEnded} may later report how
     * much of it was delivered.
     *
     * @return the last sequence that was sent to the buffer; 0 if there is none
     */
    long endPrefetch(long subscription);

    /**
     * Returns a new prefetch buffer for a member of a queue group. The default accepts no message.
     *
     * @param first names the member and its {@link Delivery#prefetch limits}; it is not delivered by this call
     * @param owner to be passed to {@link PrefetchProgressHandler#onMemberProgress}
     */
    default MemberPrefetchHandle openBuffer(Delivery first, MemberPrefetch owner) {
        return MemberPrefetchHandle.NONE;
    }

    /** Runs a task when its account has a turn, unless an equal task is still waiting. The default runs it at once. */
    default void inTurn(String account, Runnable task) {
        task.run();
    }

    /** Drops the queued deliveries of a subscription that is gone. */
    void cancel(long subscription);

    /** Whether the last delivery of this message to this subscription still waits to be sent. */
    boolean isUnsent(long subscription, long sequence);

    /**
     * Returns a sequence up to which {@link #isUnsent} has the same result as for this one. A higher sequence saves
     * calls.
     */
    default long lastWithSameSendState(long subscription, long sequence) {
        return sequence;
    }

    /**
     * Reports a number of acknowledged messages, possibly 0, that stay pending because there is no memory to record
     * their acks.
     */
    default void onAcksIgnored(long messages) {}

    /** A limit has begun to keep new messages from a consumer. */
    default void onStopped(ConsumerState consumer, Limit limit) {}

    /**
     * Schedules {@link Dispatchers#expire} for this subscription, in Unix nanoseconds of the log clock. An earlier
     * deadline that is already scheduled stays in force.
     */
    void armTimer(long subscription, long deadlineNanos);

    /**
     * Starts a subscription that no gateway has started in time. Its client must have the subscribe response by now.
     */
    void start(long subscription);
}
