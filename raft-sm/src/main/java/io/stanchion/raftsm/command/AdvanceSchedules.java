package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.proto.stream.ScheduleStepProto;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.StreamSchedules;
import java.util.List;

/**
 * Stores the messages that the leader has made from the schedules of a stream, and sets when these schedules are due next.
 *
 * @param records one for each schedule that fires, or the reference to a large message
 */
record AdvanceSchedules(String account, String name, ScheduleStepProto step, ByteString records)
        implements Command, AppendLarge.Message {
    static String check(PublishProto run) {
        List<ScheduleAdvance> advances = run.getSchedules().getAdvancesList();
        if (advances.size() > StreamSchedules.STEP_SCHEDULES_MAX) {
            return "too many schedules in one step";
        }
        for (ScheduleAdvance advance : advances) {
            if (advance.getDueNanos() <= 0
                    || (advance.getNextNanos() != 0 && advance.getNextNanos() <= advance.getDueNanos())) {
                return "a schedule that does not advance";
            }
        }
        return advances.stream().filter(ScheduleAdvance::getFires).count() == StreamRecordCursor.count(run.getRecords())
                ? ""
                : "schedules that do not match their records";
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        if (stream == null) {
            return StreamReplies.NOT_FOUND;
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        return StreamReplies.of(
                new StreamSchedules(stream)
                        .advance(step, records, state.settings().jetStream(), out),
                out);
    }

    @Override
    public Command with(ByteString other) {
        return new AdvanceSchedules(account, name, step, other);
    }

    @Override
    public BudgetOwner owner(MachineState state) {
        return CopyMessages.ownerOf(state, account, name);
    }
}
