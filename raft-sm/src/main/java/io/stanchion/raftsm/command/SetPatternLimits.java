package io.stanchion.raftsm.command;

import io.stanchion.proto.command.LimitReply;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SetPatternLimitsProto;
import io.stanchion.raftsm.effect.Effect.MessagesExpire;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import java.util.List;

/**
 * An administrator sets limits for all channels that match a pattern, including channels that are created later. Limits
 * of {@link SetChannelLimits} and of more specific configured patterns take precedence. The limits apply at once to
 * stored messages.
 *
 * @param pattern for the channels of one account, as in {@link QualifiedPattern}
 * @param limits the limits to change
 * @param reset whether the earlier limits of this pattern are cleared
 */
public record SetPatternLimits(String pattern, OwnLimitsProto limits, boolean reset) implements Command {
    public static SetPatternLimits from(SetPatternLimitsProto proto) {
        return new SetPatternLimits(proto.getPattern(), proto.getLimits(), proto.getReset());
    }

    public static String check(SetPatternLimitsProto proto) {
        return QualifiedPattern.isValid(proto.getPattern())
                ? SetChannelLimits.check(proto.getLimits())
                : "no channel name can match this pattern";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        long messagesBefore = state.totals().messages();
        QualifiedPattern limited = QualifiedPattern.of(pattern);
        boolean wasSet = state.patternLimits().byPattern().containsKey(limited);
        state.limit(limited, limits, reset);
        List<Channel> channels = state.channels().stream()
                .filter(channel -> limited.covers(QualifiedPattern.of(channel.name())))
                .toList();
        channels.forEach(channel -> state.limit(channel, channel.ownLimits(), out));
        if (limits.getMaxAgeNanos() > 0) {
            out.add(new MessagesExpire());
        }
        boolean isFinished = state.enforceLimits(channels, out);
        LimitReply reply = LimitReply.newBuilder()
                .setChannels(channels.size())
                .setWasSet(wasSet)
                .setMessages(messagesBefore - state.totals().messages())
                .setUnfinished(!isFinished)
                .build();
        return CommandResult.of(ReplyProto.newBuilder().setLimit(reply).build(), out);
    }
}
