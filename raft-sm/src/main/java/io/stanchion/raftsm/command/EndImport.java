package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;

/**
 * An import is complete, or an administrator skips it. The cluster serves clients, and never waits for an import again.
 */
record EndImport() implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        state.endImport(out);
        return CommandResult.of(out);
    }
}
