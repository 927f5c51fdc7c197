package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.PendingMessages;

/**
 * The leader's statistics of a member's acks. They show since when a subscriber is stuck, and do not affect delivery.
 */
final class AckHistory {
    private long count;
    private long idleSinceNanos;
    private boolean isKnownFromStart;

    /** Whether the member has acknowledged all delivered messages. */
    private boolean isIdle = true;

    /** The subscription is new, or another client has resumed it. */
    void begin(long nowNanos) {
        count = 0;
        idleSinceNanos = nowNanos;
        isKnownFromStart = true;
        isIdle = true;
    }

    void onDelivered(long nowNanos) {
        if (isIdle) {
            idleSinceNanos = nowNanos;
            isIdle = false;
        }
    }

    /** @param isAll whether nothing is pending at the member any more */
    void acknowledged(long messages, boolean isAll, long nowNanos) {
        count += messages;
        idleSinceNanos = nowNanos;
        isIdle = isAll;
    }

    /**
     * Restores messages that an earlier leader has delivered. Their deadlines show when that was, unless all of them
     * are exhausted.
     */
    void restore(PushMember member, long nowNanos) {
        long deadline = member.pending.earliestDeadline();
        idleSinceNanos = deadline == PendingMessages.EXHAUSTED ? nowNanos : deadline - member.state.ackWaitNanos();
        isIdle = member.pending.isEmpty();
    }

    long count() {
        return count;
    }

    long idleSinceNanos() {
        return idleSinceNanos;
    }

    boolean isKnownFromStart() {
        return isKnownFromStart;
    }
}
