package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.CompareDigestsProto;
import io.stanchion.raftsm.model.MachineState;
import java.util.List;

/**
 * Makes each replica compute the digest of its state at this entry. Each node reports its digest with
 * {@link ReportDigest}.
 *
 * @param members node IDs; the digest of their majority counts as correct
 * @param begin whether the hash chains of the channels restart, because they had no common start or some replicas could
 *     not continue them
 */
public record CompareDigests(int version, List<String> members, boolean begin) implements Command {
    public CompareDigests {
        members = List.copyOf(members);
    }

    public CommandProto toProto() {
        return CommandProto.newBuilder()
                .setCompareDigests(CompareDigestsProto.newBuilder()
                        .setVersion(version)
                        .addAllMembers(members)
                        .setBegin(begin))
                .build();
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        state.comparison().takeDigest(context.index(), version, members, begin);
        return CommandResult.NOTHING;
    }

    @Override
    public boolean mayChange() {
        return false;
    }
}
