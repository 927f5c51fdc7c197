package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.effect.Effect.HeartbeatNow;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;

/**
 * A client asks whether it is still registered. If the client has missed heartbeats, the leader sends it a heartbeat at
 * once.
 */
record PingSession(ByteString connId, Login login) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        ClientSession session = state.session(connId, login);
        if (session == null) {
            return CommandResult.refused(Refusal.Code.SESSION_REPLACED);
        }
        if (session.heartbeatsMissed() == 0) {
            return CommandResult.NOTHING;
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        out.add(new HeartbeatNow(session.clientId(), session.number()));
        return CommandResult.of(out);
    }
}
