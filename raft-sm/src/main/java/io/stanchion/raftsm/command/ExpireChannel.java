package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;

/**
 * Deletes a channel that was unused for too long. The leader's timer proposes it, and apply decides: a message or
 * subscriber that was ordered before this entry keeps the channel, and a later one creates a new channel with the same
 * name.
 *
 * @param channelId protects a newer channel of the same name
 */
record ExpireChannel(String channel, long channelId) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Channel idle = state.channel(channel);
        if (idle == null || idle.id() != channelId) {
            return CommandResult.NOTHING;
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (state.inactivityTimers().isIdleTooLong(idle)) {
            state.deleteChannel(idle, out);
        } else {
            state.inactivityTimers().arm(idle, out);
        }
        return CommandResult.of(out);
    }
}
