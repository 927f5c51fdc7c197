package io.stanchion.raftsm.delivery.state;

import io.stanchion.proto.AuthorizedRecipient;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a member of a consumer.
 *
 * @param id of the subscription
 * @param session number of the client session that owns it; 0 if it is offline
 * @param ackInbox changes each time a durable is resumed
 * @param isStarted the client has the subscribe response, so messages may follow
 * @param hasFailedHeartbeat its client misses heartbeats at present
 * @param recipient of its deliveries; null if it is offline, or its client did not have to log in
 */
public record MemberState(
        long id,
        long session,
        String inbox,
        String ackInbox,
        int maxInFlight,
        long ackWaitNanos,
        boolean isStarted,
        boolean hasFailedHeartbeat,
        @Nullable AuthorizedRecipient recipient) {

    public boolean isOnline() {
        return session != 0;
    }
}
