package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.PendingMessages;

/**
 * The leader's view of a member of a consumer at one moment, for monitoring. Times are nanoseconds of the log's clock.
 *
 * @param isOnline a client session owns the subscription
 * @param isStarted the client has the subscribe response
 * @param hasFailedHeartbeat the client misses heartbeats at present
 * @param pending delivered and not acknowledged
 * @param idleSinceNanos the last ack, or the first delivery after which no ack came; has no meaning if nothing is
 *     pending
 * @param redelivered pending messages that were delivered more than once
 * @param mostRedelivered the pending message that was redelivered most often; 0 if none was
 * @param redeliveriesMax how often that message was redelivered
 * @param nextDeadlineNanos the next redelivery; {@code Long.MAX_VALUE} if nothing is pending
 * @param acknowledged messages that this leader has seen acknowledged
 * @param isKnownFromStart whether this leader has led since before the client subscribed
 */
public record MemberStatus(
        long subscription,
        boolean isOnline,
        boolean isStarted,
        boolean hasFailedHeartbeat,
        int maxInFlight,
        long pending,
        long idleSinceNanos,
        long redelivered,
        long mostRedelivered,
        int redeliveriesMax,
        long nextDeadlineNanos,
        long acknowledged,
        boolean isKnownFromStart) {

    static MemberStatus of(PushMember member) {
        PendingMessages.Range worst = member.pending.mostRedelivered();
        return new MemberStatus(
                member.id(),
                member.state.isOnline(),
                member.state.isStarted(),
                member.hasFailedHeartbeat(),
                member.state.maxInFlight(),
                member.pending.size(),
                member.acks.idleSinceNanos(),
                member.pending.redeliveredMessages(),
                worst == null ? 0 : worst.first(),
                worst == null ? 0 : worst.redeliveries(),
                member.pending.earliestDeadline(),
                member.acks.count(),
                member.acks.isKnownFromStart());
    }
}
