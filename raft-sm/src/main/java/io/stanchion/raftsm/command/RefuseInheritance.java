package io.stanchion.raftsm.command;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.model.MachineState;

/** Applies a pedantic create or update only if the mirror gets the {@code mirror_direct} that it asks for. */
record RefuseInheritance(StreamCommand request, Command action) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        StreamConfig wanted = request.hasCreate() ? request.getCreate() : request.getUpdate();
        return state.streams().withInherited(request.getAccount(), wanted).equals(wanted)
                ? action.apply(context, state)
                : StreamReplies.error(
                        JetStreamError.PEDANTIC.with("origin stream has direct get set, mirror has it disabled"));
    }

    @Override
    public boolean mayChange() {
        return action.mayChange();
    }
}
