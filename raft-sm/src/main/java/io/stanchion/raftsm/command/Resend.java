package io.stanchion.raftsm.command;

import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.ResendProto;
import io.stanchion.proto.command.ResendReply;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Resending;
import io.stanchion.raftsm.model.Stream;
import org.jspecify.annotations.Nullable;

/** An administrator sends dead letters back to the consumer that has failed on them. The letters stay where they are. */
record Resend(ResendProto proto) implements Command {
    static String check(ResendProto proto) {
        boolean areValid = proto.getLettersList().stream()
                .allMatch(
                        letter -> letter.getRecord().isEmpty() || StreamRecordCursor.isOneMessage(letter.getRecord()));
        return areValid && proto.getLettersCount() <= Resending.LETTERS_MAX
                ? ""
                : "too many dead letters, or a malformed one";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Consumer consumer = find(state);
        if (consumer == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_SUBSCRIPTION);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        ResendReply reply = new Resending(state, consumer, context.term(), out).apply(proto, context.index());
        return CommandResult.of(ReplyProto.newBuilder().setResend(reply).build(), out);
    }

    private @Nullable Consumer find(MachineState state) {
        if (proto.getStreamId() == 0) {
            Channel channel = state.channel(proto.getChannel());
            ConsumerName name = new ConsumerName(proto.getClientId(), proto.getDurableName(), proto.getQueueGroup());
            return channel == null ? null : channel.consumer(name);
        }
        Stream stream = state.streams().byId(proto.getStreamId());
        JetStreamMember member =
                stream == null ? null : JetStreamMembers.of(state, stream).get(proto.getName());
        return member == null ? null : member.consumer();
    }
}
