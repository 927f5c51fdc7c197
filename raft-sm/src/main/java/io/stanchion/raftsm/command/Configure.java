package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;

/**
 * Replicates the leader's settings. They apply from this entry on, to stored data too: apply never reads a node's own
 * configuration.
 *
 * @param term of the proposing leader; 0 if unknown. The command has no effect if it is appended in a later term
 */
record Configure(ReplicatedSettings settings, long term) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        if (!context.isOfTerm(term)) {
            return CommandResult.NOTHING;
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (!settings.equals(state.settings())) {
            state.configure(settings, out);
            closeSessionsOutsideOfPartition(state, out);
        }
        state.bridge().configure(out);
        state.enforceLimits(out);
        return CommandResult.of(out);
    }

    /** The protocol cannot tell a client that one subscription has ended. It notices the end of its session, and subscribes again. */
    private void closeSessionsOutsideOfPartition(MachineState state, EffectCollector out) {
        if (settings.partitioning()) {
            state.sessionTable().all().stream()
                    .filter(session -> session.subscriptions().stream()
                            .anyMatch(subscription ->
                                    !settings.serves(subscription.channel().name())))
                    .toList()
                    .forEach(session -> state.closeSession(session, out));
        }
    }
}
