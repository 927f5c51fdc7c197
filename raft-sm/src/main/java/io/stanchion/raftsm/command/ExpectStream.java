package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;

/** Applies a command only to the stream that its proposer has seen, and not to a later stream of the same name. */
record ExpectStream(String account, String name, long id, Command command) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Stream stream = state.streams().get(account, name);
        return stream == null || stream.channel().id() != id ? StreamReplies.NOT_FOUND : command.apply(context, state);
    }

    @Override
    public boolean mayChange() {
        return command.mayChange();
    }
}
