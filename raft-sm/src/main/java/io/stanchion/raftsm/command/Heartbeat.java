package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;

/** A session has missed a heartbeat, or has answered again. After too many missed heartbeats in a row it is closed. */
record Heartbeat(String clientId, long session, boolean answered) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        ClientSession registered = state.session(clientId);
        if (registered == null || registered.number() != session) {
            return CommandResult.NOTHING; // closed or replaced meanwhile
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (answered) {
            registered.answerHeartbeat(out);
            return CommandResult.of(out);
        }
        registered.missHeartbeat(out);
        if (registered.heartbeatsMissed() > state.settings().heartbeatFailCount()) {
            state.closeSession(registered, out);
        }
        return CommandResult.of(out);
    }
}
