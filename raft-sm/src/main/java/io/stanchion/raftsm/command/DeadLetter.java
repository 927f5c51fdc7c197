package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.DeadLetterProto;
import io.stanchion.proto.command.DeadLetterReply;
import io.stanchion.proto.command.DeadLettersProto;
import io.stanchion.proto.command.DeadLettersReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ChannelFaultException;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.JetStreamMember;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StreamDeadLetters;
import io.stanchion.raftsm.model.row.ChunkedData;
import java.util.List;

/**
 * Settles messages that have reached their consumer's delivery limit, and stores them as dead letters. A message whose
 * ack precedes this command in the log is skipped. A later ack has no effect. The letter of a large message shares its
 * chunks, and is skipped if they were deleted meanwhile.
 *
 * @param term of the leader that counted the deliveries. The command has no effect if it is appended in a later term
 */
record DeadLetter(long term, List<Letter> letters) implements Command {
    /**
     * @param channel for the dead letter; empty if the message is only settled, or if the record is for a stream
     * @param record of the dead letter. The leader writes it, because apply never reads a payload
     */
    record Letter(long consumer, long sequence, String channel, ByteString record) {}

    static DeadLetter from(DeadLettersProto proto) {
        return new DeadLetter(
                proto.getTerm(),
                proto.getLettersList().stream()
                        .map(letter -> new Letter(
                                letter.getConsumer(), letter.getSequence(), letter.getChannel(), letter.getRecord()))
                        .toList());
    }

    static String check(DeadLettersProto proto) {
        for (DeadLetterProto letter : proto.getLettersList()) {
            boolean isValid = letter.getChannel().isEmpty()
                    ? letter.getRecord().isEmpty() || StreamRecordCursor.isOneMessage(letter.getRecord())
                    : RunRecordCursor.count(letter.getRecord()) == 1;
            if (!isValid) {
                return "a dead letter that is not one record";
            }
        }
        return "";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        if (context.term() != term) {
            return CommandResult.NOTHING;
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        DeadLettersReply.Builder replies = DeadLettersReply.newBuilder();
        StreamDeadLetters streams = new StreamDeadLetters(state, out);
        for (Letter letter : letters) {
            Consumer consumer = state.consumer(letter.consumer);
            JetStreamMember member = consumer == null ? null : consumer.jetStreamMember();
            boolean isForStream = letter.channel.isEmpty() && !letter.record.isEmpty();
            try {
                replies.addLetters(
                        isForStream && member != null && !member.isShared()
                                ? streams.move(member, letter.sequence, letter.record)
                                : apply(letter, context, state, out));
            } catch (RuntimeException e) {
                throw consumer == null ? e : new ChannelFaultException(consumer.channel(), e);
            }
        }
        streams.finish();
        return CommandResult.of(ReplyProto.newBuilder().setDeadLetters(replies).build(), out);
    }

    private static DeadLetterReply apply(
            Letter letter, EntryMetadata context, MachineState state, EffectCollector out) {
        DeadLetterReply.Builder reply = DeadLetterReply.newBuilder();
        Consumer consumer = state.consumer(letter.consumer);
        LargeMessageReference large = LargeMessageReference.tryParseRun(letter.record);
        ChunkedData data = large == null ? null : state.largeMessages().dataOf(large);
        if (consumer == null
                || !consumer.hasSubscriptions()
                || !consumer.isUnsettled(letter.sequence)
                || (large != null && data == null)) {
            return reply.setLate(true).build();
        }
        if (!letter.channel.isEmpty()) {
            BudgetOwner creator = BudgetOwner.adminOf(letter.channel);
            Refusal refusal = state.refusalToStore(letter.channel, creator);
            if (refusal == null && data != null) {
                refusal = state.budget()
                        .refusal(
                                data.owner(),
                                MemoryCost.ofLargeMessage(data.owner().user()));
            }
            if (refusal != null) {
                return reply.setRefusal(refusal).build();
            }
            Channel target = state.openChannel(letter.channel, creator, context.index(), out);
            target.append(1, letter.record, out);
            reply.setSequence(target.last());
        }
        consumer.recordDeadLetter(DeadLetterStatsRecord.newBuilder()
                .setSequence(letter.sequence)
                .setTimeNanos(context.timeNanos())
                .setChannel(letter.channel)
                .setChannelSequence(reply.getSequence())
                .build());
        return reply.build();
    }
}
