package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.ImportMessagesProto;
import io.stanchion.proto.command.ImportReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ChannelImport;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import java.util.List;

/**
 * Stores messages of another store with their sequences and timestamps. The channel must hold nothing else, and the
 * messages must follow those that were imported before. So an import that was interrupted can be repeated: the reply
 * says how far it got.
 *
 * @param previousTimestampNanos timestamp of the message before the first, as the other store has it. It distinguishes
 *     that store from others
 * @param timestamps none if the command only queries the progress, or if the other store has deleted all messages
 *     before {@code firstSequence}
 * @param deletedBefore the first message that the other store still has, if the earlier ones are to be deleted here
 *     too; otherwise 0
 */
record ImportMessages(
        String channel,
        long firstSequence,
        long previousTimestampNanos,
        List<Long> timestamps,
        ByteString records,
        long deletedBefore)
        implements Command, AppendLarge.Message {
    static ImportMessages from(ImportMessagesProto proto) {
        return new ImportMessages(
                proto.getChannel(),
                proto.getFirstSequence(),
                proto.getPreviousTimestampNanos(),
                proto.getTimestampsList(),
                proto.getRecords(),
                proto.getDeletedBefore());
    }

    static String check(ImportMessagesProto proto) {
        if (proto.getChannel().isEmpty()) {
            return "imported messages without a channel";
        }
        boolean isCounted = RunRecordCursor.count(proto.getRecords()) == proto.getTimestampsCount();
        return isCounted && proto.getFirstSequence() >= 0 ? "" : "imported messages with malformed records";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        BudgetOwner creator = BudgetOwner.adminOf(channel);
        Refusal refusal = state.refusalToStore(channel, creator);
        if (refusal != null) {
            return CommandResult.refused(refusal);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        Channel target = state.openChannel(channel, creator, context.index(), out);
        ChannelImport channelImport = new ChannelImport(state, target, out);
        ImportReply.Outcome outcome = ImportReply.Outcome.DONE;
        if (!channelImport.hasOnlyImported()) {
            outcome = ImportReply.Outcome.OTHER_MESSAGES;
        } else if (!timestamps.isEmpty() && !channelImport.isNext(firstSequence, previousTimestampNanos)) {
            outcome = ImportReply.Outcome.NOT_NEXT;
        } else if (!timestamps.isEmpty()) {
            channelImport.append(firstSequence, timestamps, records);
        } else if (deletedBefore > target.first()) {
            channelImport.deleteBefore(deletedBefore);
        } else if (firstSequence > 1 && !channelImport.tryContinueAt(firstSequence)) {
            outcome = ImportReply.Outcome.NOT_NEXT;
        }
        return CommandResult.of(reply(target, outcome), out);
    }

    @Override
    public Command with(ByteString other) {
        return new ImportMessages(channel, firstSequence, previousTimestampNanos, timestamps, other, deletedBefore);
    }

    @Override
    public BudgetOwner owner(MachineState state) {
        return BudgetOwner.adminOf(channel);
    }

    static ReplyProto reply(Channel channel, ImportReply.Outcome outcome) {
        ImportReply reply = ImportReply.newBuilder()
                .setOutcome(outcome)
                .setRestoredUntil(channel.restored().getUntil())
                .setRestoredNanos(channel.restored().getNanos())
                .setFirstSequence(channel.first())
                .setLastSequence(channel.last())
                .build();
        return ReplyProto.newBuilder().setRestore(reply).build();
    }
}
