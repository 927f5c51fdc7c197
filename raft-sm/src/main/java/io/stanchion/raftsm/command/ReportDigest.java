package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReportDigestProto;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.Digest;

/** Reports the digest that a node computed at the entry with the index {@code round}. All nodes apply the reports in the same order. */
public record ReportDigest(long round, String nodeId, Digest digest) implements Command {
    public CommandProto toProto() {
        return CommandProto.newBuilder()
                .setReportDigest(ReportDigestProto.newBuilder()
                        .setRound(round)
                        .setNodeId(nodeId)
                        .setDigest(digest.toProto()))
                .build();
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        state.comparison().report(round, nodeId, digest);
        return CommandResult.NOTHING;
    }

    @Override
    public boolean mayChange() {
        return false;
    }
}
