package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;

/** Deletes expired messages on a quiet cluster, where no other entry moves the log's clock. */
record Tick() implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        state.enforceLimits(out);
        return CommandResult.of(out);
    }
}
