package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.UploadProto;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChunkedData;

/**
 * Ends an upload, and stores a message with its data. The message gets its sequence now, so it is stored completely or not at all.
 *
 * @param message stores one message without data. Its record is replaced by a {@link LargeMessageReference}
 */
record AppendLarge(UploadProto upload, Message message) implements Command {
    /** A command that can store a large message. */
    sealed interface Message
            permits AdvanceSchedules, ChannelAppend, CopyMessages, ImportMessages, LoadStream, StreamAppend {
        ByteString records();

        /** The same command with other records. */
        Command with(ByteString records);

        /** Who is charged for the memory that the message takes. */
        BudgetOwner owner(MachineState state);
    }

    static String check(CommandProto proto) {
        ByteString records = switch (proto.getCommandCase()) {
            case APPEND -> proto.getAppend().getRecords();
            case STREAM ->
                proto.getStream().hasLoad()
                        ? proto.getStream().getLoad().getMessages().getRun().getRecords()
                        : proto.getStream().getPublish().getRecords();
            default -> proto.getImportMessages().getRecords();
        };
        return RunRecordCursor.count(records) == 1 ? "" : "an upload for anything but one message";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        CommandResult outcome = store(context, state);
        state.largeMessages().endUpload(upload.getNumber());
        return outcome;
    }

    private CommandResult store(EntryMetadata context, MachineState state) {
        ChunkedData data = state.largeMessages().upload(upload.getNumber());
        if (data == null || data.bytes() != upload.getBytes()) {
            return CommandResult.refused(
                    Refusal.Code.OVERLOADED); // the proposer gave up on a chunk that had waited too long
        }
        BudgetOwner owner = message.owner(state);
        Refusal refusal = state.budget().refusal(owner, MemoryCost.ofLargeMessage(owner.user()));
        if (refusal != null) {
            return CommandResult.refused(refusal);
        }
        data.chargeTo(owner);
        LargeMessageReference record =
                new LargeMessageReference(data.id(), data.bytes(), RunRecordCursor.first(message.records()));
        return message.with(record.toRun()).apply(context, state);
    }
}
