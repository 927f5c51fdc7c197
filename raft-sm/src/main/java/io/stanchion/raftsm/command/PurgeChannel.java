package io.stanchion.raftsm.command;

import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.RemovalReply;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ChannelStreamBridge;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;

/**
 * An administrator deletes the oldest messages of a channel. Their sequences are not reused. One entry deletes a
 * limited number of runs; the reply says whether the proposer must ask again.
 *
 * @param last the last sequence to delete; 0 for the last that is stored
 * @param ageNanos only messages that are at least this old
 * @param channelId protects a newer channel of the same name; 0 for the current channel
 */
record PurgeChannel(String channel, long last, long ageNanos, long channelId) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Channel known = state.channel(channel, channelId);
        if (known == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_CHANNEL);
        }
        Refusal ofView = ChannelStreamBridge.refusalToPurge(known);
        if (ofView != null) {
            return CommandResult.refused(ofView);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        long countBefore = known.messages().count();
        long end = known.lastToPurge(last, ageNanos, out);
        known.purge(end, out);
        RemovalReply.Builder purged = RemovalReply.newBuilder()
                .setMessages(countBefore - known.messages().count())
                .setLast(end)
                .setChannelId(known.id())
                .setUnfinished(known.first() <= end);
        return CommandResult.of(ReplyProto.newBuilder().setRemoval(purged).build(), out);
    }
}
