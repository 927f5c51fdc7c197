package io.stanchion.raftsm.command;

import io.stanchion.proto.command.LimitReply;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SetChannelLimitsProto;
import io.stanchion.raftsm.effect.Effect.MessagesExpire;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.limits.ChannelLimits;

/**
 * An administrator sets limits for one channel. They override the configured limits, and apply at once to stored
 * messages.
 *
 * @param channelId as in {@link PurgeChannel}
 * @param limits the limits to change
 * @param reset whether the limits that were set before are cleared
 */
public record SetChannelLimits(String channel, long channelId, OwnLimitsProto limits, boolean reset)
        implements Command {
    public static SetChannelLimits from(SetChannelLimitsProto proto) {
        return new SetChannelLimits(proto.getChannel(), proto.getChannelId(), proto.getLimits(), proto.getReset());
    }

    public static String check(OwnLimitsProto limits) {
        return limits.getMaxSubscriptions() < 0
                        || limits.getMaxMessages() < 0
                        || limits.getMaxBytes() < 0
                        || limits.getMaxAgeNanos() < 0
                        || limits.getMaxInactivityNanos() < 0
                ? "a limit that is out of range"
                : "";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Channel known = state.channel(channel, channelId);
        if (known == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_CHANNEL);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        ChannelLimits former = known.limits();
        long firstBefore = known.first();
        OwnLimitsProto kept = reset ? OwnLimitsProto.getDefaultInstance() : known.ownLimits();
        state.limit(known, kept.toBuilder().mergeFrom(limits).build(), out);
        if (known.hasOwnAgeLimit()) {
            out.add(new MessagesExpire());
        }
        boolean isFinished = known.enforce(out);
        LimitReply reply = LimitReply.newBuilder()
                .setFormer(former.toProto())
                .setPresent(known.limits().toProto())
                .setMessages(known.first() - firstBefore)
                .setUnfinished(!isFinished)
                .build();
        return CommandResult.of(ReplyProto.newBuilder().setLimit(reply).build(), out);
    }
}
