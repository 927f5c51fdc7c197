package io.stanchion.node.sql;

import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.Channel;
import java.util.List;
import java.util.Map;

/**
 * A channel as it was after some entry, with those of its consumers that the database does not have in this state yet.
 *
 * @param id in the replicated state
 * @param first {@code last + 1} if the channel is empty
 * @param bytes of all its messages
 * @param deleted the single messages that JetStream has deleted
 * @param consumers by ID; a deleted consumer has no rows. The rows have no channel ID yet
 */
record ChannelChange(
        long id,
        String name,
        long first,
        long last,
        long bytes,
        long lastTimestampNanos,
        SequenceRanges deleted,
        OwnLimitsProto ownLimits,
        Map<Long, List<SubscriptionRow>> consumers) {

    static ChannelChange of(Channel channel, Map<Long, List<SubscriptionRow>> consumers) {
        return new ChannelChange(
                channel.id(),
                channel.name(),
                channel.messages().deleted().nextAbsent(channel.first()),
                channel.last(),
                channel.bytes(),
                channel.lastTimestampNanos(),
                channel.messages().deleted(),
                channel.ownLimits(),
                consumers);
    }

    boolean isEmpty() {
        return first > last;
    }

    long averageBytes() {
        return bytes / Math.max(1, last - first + 1);
    }
}
