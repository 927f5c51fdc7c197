package io.stanchion.node.sql;

import io.stanchion.node.oldstore.StoredConsumer;
import io.stanchion.node.oldstore.UnacknowledgedMessages;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.raftsm.delivery.state.SequenceRanges;

/**
 * A row of the table Subscriptions, with its rows of SubsPending.
 *
 * @param state its ID is unique in the database. Its last sent must not exceed {@link ChannelRow#lastSequence}
 * @param pending sent and not acknowledged
 */
public record SubscriptionRow(int channelId, SubState state, SequenceRanges pending) {
    public StoredConsumer.Member toMember() {
        UnacknowledgedMessages unacknowledged = new UnacknowledgedMessages();
        unacknowledged.addAll(pending);
        return new StoredConsumer.Member(state, unacknowledged);
    }
}
