package io.stanchion.raftsm.command;

import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ChannelFaultException;
import io.stanchion.raftsm.model.MachineState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Follows apply through the commands of one entry: to refuse those that an operator has marked, and to name one that throws. */
public final class CommandCursor {
    private static final int DESCRIBED_MAX = 5;

    private final long term;
    private final long index;
    private final List<RefusalMark> marks;
    private final MachineState state;
    private Batch entry = Batch.getDefaultInstance();
    private int number;
    private long firstNewChannelId;

    /** Null between two commands. */
    private @Nullable CommandProto current;

    /** @param marks the same on all replicas, as far as they are for this entry or an earlier one */
    public CommandCursor(long term, long index, List<RefusalMark> marks, MachineState state) {
        this.term = term;
        this.index = index;
        this.marks = marks;
        this.state = state;
    }

    void beginEntry(Batch parsed) {
        entry = parsed;
    }

    /** Moves to the next command. Returns false if it must be refused. */
    boolean tryBegin(CommandProto command) {
        number++;
        firstNewChannelId = state.nextChannelId();
        current = command;
        for (int i = 0; i < marks.size(); i++) {
            if (refuses(marks.get(i), command)) {
                current = null;
                return false;
            }
        }
        return true;
    }

    void endCommand() {
        current = null;
    }

    private boolean refuses(RefusalMark mark, CommandProto command) {
        boolean isEntry = mark.getIndex() == index && mark.getTerm() == term;
        if (isEntry && (mark.getCommand() == 0 || mark.getCommand() == number)) {
            return true;
        }
        boolean isLater = isEntry ? number > mark.getCommand() : index > mark.getIndex();
        return isLater
                && state.clockNanos() < mark.getRepeatsUntilNanos()
                && (mark.getChannelId() == 0 || state.channelById(mark.getChannelId()) != null)
                && CommandTarget.of(command).signature() == mark.getSignature();
    }

    /** Says where apply was when it threw. The state has partial changes, and must not be stored. */
    public ApplyException failure(Throwable cause) {
        RefusalMark.Builder mark = RefusalMark.newBuilder().setTerm(term).setIndex(index);
        if (current == null) {
            return new ApplyException(mark.build(), "outside its commands" + describeCommands(), cause);
        }
        CommandTarget target = CommandTarget.of(current);
        mark.setCommand(number).setSignature(target.signature());
        try {
            Channel channel = cause instanceof ChannelFaultException at
                    ? state.channelById(at.channelId())
                    : target.find(current, state);
            if (channel != null) {
                target = target.at(channel);
                // The ID of a channel that the failed command has created goes to another channel.
                mark.setChannelId(channel.id() < firstNewChannelId ? channel.id() : 0);
            }
        } catch (RuntimeException e) { // the lookup may be what is broken
            cause.addSuppressed(e);
        }
        return new ApplyException(mark.build(), target.describe(), cause);
    }

    private String describeCommands() {
        List<String> all = BatchApplier.batchesOf(entry).stream()
                .flatMap(batch -> batch.getCommandsList().stream())
                .map(command -> "; " + CommandTarget.of(command).describe())
                .distinct()
                .toList();
        return all.size() > DESCRIBED_MAX
                ? String.join("", all.subList(0, DESCRIBED_MAX)) + "; and more"
                : String.join("", all);
    }
}
