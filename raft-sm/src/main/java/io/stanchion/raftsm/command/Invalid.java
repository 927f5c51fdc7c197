package io.stanchion.raftsm.command;

import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.model.MachineState;

/** Takes the place of a command that {@link BatchValidator} has kept out of the log. Its refusal is recorded like any other reply. */
record Invalid(String problem) implements Command {

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        return CommandResult.refused(Refusals.of(Refusal.Code.INVALID_COMMAND, problem));
    }
}
