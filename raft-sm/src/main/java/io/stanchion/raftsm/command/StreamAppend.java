package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.util.List;

/**
 * Stores a run of messages in a stream. Duplicates and messages that must be refused are cut out of the run; the others are stored.
 * Of an atomic batch, all are stored or none.
 *
 * @param publisher who is charged for the memory of a large message
 * @param records those of {@code run}, or the reference to a large message
 */
record StreamAppend(String account, String name, BudgetOwner publisher, PublishProto run, ByteString records)
        implements Command, AppendLarge.Message {
    static String check(PublishProto proto) {
        int count = StreamRecordCursor.count(proto.getRecords());
        if (count <= 0) {
            return "a run with malformed records";
        }
        int previous = -1;
        for (PublishConditions conditions : proto.getConditionsList()) {
            if (conditions.getIndex() <= previous || conditions.getIndex() >= count) {
                return "conditions that are not sorted, or have no record";
            } else if (conditions.getRollup() == PublishConditions.Rollup.UNRECOGNIZED) {
                return "a roll-up that this version does not know";
            }
            previous = conditions.getIndex();
        }
        return "";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null || stream.config().hasMirror()) { // the gateway has known an earlier stream of this name
            return StreamReplies.NOT_FOUND;
        } else if (stream.config().getSealed()) {
            return StreamReplies.SEALED;
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        JetStreamLimits limits = state.settings().jetStream();
        List<PublishConditions> conditions = run.getConditionsList();
        return StreamReplies.of(
                run.getAtomic()
                        ? stream.publishAtomically(records, conditions, limits, out)
                        : stream.publish(records, conditions, limits, out),
                out);
    }

    @Override
    public Command with(ByteString other) {
        return new StreamAppend(account, name, publisher, run, other);
    }

    @Override
    public BudgetOwner owner(MachineState state) {
        return publisher;
    }
}
