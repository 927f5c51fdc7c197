package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ConfirmLocationProto;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Tiers;

/** A follower sees the same object store as the leader of this term. */
public record ConfirmLocation(long term) implements Command {
    public CommandProto toProto() {
        return CommandProto.newBuilder()
                .setConfirmLocation(ConfirmLocationProto.newBuilder().setTerm(term))
                .build();
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        new Tiers(state).confirmLocation(term);
        return CommandResult.NOTHING;
    }
}
