package io.stanchion.raftsm.model.view;

import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.row.ClockSteps;

/**
 * A channel at one moment, for monitoring.
 *
 * @param id changes if the channel is deleted and created again
 * @param first sequence of the oldest stored message; {@code last + 1} if the channel is empty
 * @param last sequence of the newest message, even if it was deleted; 0 if there was none
 * @param lastTimestampNanos when the last message was stored, on the log's clock; 0 if there was none
 * @param subscriptions offline durables included
 * @param limits in force
 * @param ownLimits the limits that an administrator has set
 * @param deleted the single messages that JetStream has deleted
 * @param viewedStream the stream that has the messages; empty unless the channel is a view
 */
public record ChannelStatus(
        long id,
        String name,
        long messages,
        long bytes,
        long first,
        long last,
        long lastTimestampNanos,
        int subscriptions,
        ChannelLimits limits,
        OwnLimitsProto ownLimits,
        SequenceRanges deleted,
        ClockSteps clockSteps,
        String viewedStream) {}
