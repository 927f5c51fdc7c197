package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.stream.CopyProto;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.Streams;

/**
 * Stores messages that the leader has read from the mirror or a source of a stream, and moves the position in that origin.
 *
 * @param records those of {@code run}, or the reference to a large message
 */
record CopyMessages(String account, String name, PublishProto run, ByteString records)
        implements Command, AppendLarge.Message {
    static String check(PublishProto run) {
        CopyProto step = run.getCopy();
        int count = StreamRecordCursor.count(run.getRecords());
        if (step.getSequencesCount() != count || step.getTimesNanosCount() != count || step.getOriginIndex() < 0) {
            return "a copy that does not describe its records";
        }
        long previous = 0;
        for (int i = 0; i < count; i++) {
            if (step.getSequences(i) <= previous) {
                return "a copy whose sequences do not ascend";
            }
            previous = step.getSequences(i);
        }
        if (step.getLast() < previous) {
            return "a copy that ends before its last record";
        }
        return count == 0 ? "" : StreamAppend.check(run);
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null) {
            return StreamReplies.NOT_FOUND;
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        return StreamReplies.of(
                stream.origins().copy(run, records, state.settings().jetStream(), out), out);
    }

    @Override
    public Command with(ByteString other) {
        return new CopyMessages(account, name, run, other);
    }

    @Override
    public BudgetOwner owner(MachineState state) {
        return ownerOf(state, account, name);
    }

    /** Who is charged for a large message that the leader stores in a stream. */
    static BudgetOwner ownerOf(MachineState state, String account, String name) {
        Stream stream = state.streams().get(account, name);
        return stream == null
                ? BudgetOwner.adminOf(Streams.channelName(account, name))
                : stream.channel().owner();
    }
}
