package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CloseSessionReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;

/** A client has disconnected: its session and all its subscriptions are closed. */
record CloseSession(String clientId) implements Command {
    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        ClientSession session = state.session(clientId);
        if (session == null) {
            return CommandResult.refused(Refusal.Code.UNKNOWN_CLIENT);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        CloseSessionReply reply = CloseSessionReply.newBuilder()
                .setHeartbeatInbox(session.heartbeatInbox())
                .build();
        state.closeSession(session, out);
        return CommandResult.of(ReplyProto.newBuilder().setCloseSession(reply).build(), out);
    }
}
