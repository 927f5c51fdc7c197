package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.MachineState;

/**
 * A node was started with {@code wait_for_import}. A cluster that has served clients ignores this command, so the setting cannot cause an outage.
 */
record AwaitImport() implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        state.awaitImport();
        return CommandResult.NOTHING;
    }
}
