package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.OffloadProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.ObjectId;

/**
 * The leader has written the oldest local runs of a channel to a block of an object, and has read them back. Each node drops its copy.
 *
 * @param runs how many the block has
 */
public record Offload(ObjectBlock block, int runs) implements Command {
    /** Apply looks up each run of a block. */
    public static final int RUNS_MAX = 1_024;

    static Offload from(OffloadProto proto) {
        ObjectBlock block = new ObjectBlock(
                ObjectId.from(proto.getObject()),
                proto.getChannelId(),
                proto.getFirst(),
                proto.getLast(),
                proto.getOffset(),
                proto.getLength(),
                proto.getChecksum());
        return new Offload(block, proto.getRuns());
    }

    static String check(OffloadProto proto) {
        boolean isValid = proto.getObject().getNumber() > 0
                && proto.getFirst() > 0
                && proto.getLast() >= proto.getFirst()
                && proto.getOffset() >= 0
                && proto.getLength() > 0
                && proto.getRuns() > 0
                && proto.getRuns() <= RUNS_MAX;
        return isValid ? "" : "an offloaded block with a number that is out of range";
    }

    public CommandProto toProto() {
        return CommandProto.newBuilder()
                .setOffload(OffloadProto.newBuilder()
                        .setObject(block.object().toProto())
                        .setChannelId(block.channelId())
                        .setFirst(block.first())
                        .setLast(block.last())
                        .setOffset(block.offset())
                        .setLength(block.length())
                        .setChecksum(block.checksum())
                        .setRuns(runs))
                .build();
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        return new Tiers(state).tryOffload(block, runs)
                ? CommandResult.NOTHING
                : CommandResult.refused(Refusal.Code.OFFLOAD_OUTDATED);
    }
}
