package io.stanchion.raftsm.command;

import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.OpenSessionReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.ImportPhase;
import io.stanchion.raftsm.model.MachineState;

/**
 * Registers a client. If the client ID is in use, the reply identifies the registered session. The proposer checks
 * whether that session is alive, and if not, proposes again with its number in {@code replaces}. If that session is
 * still registered then, it is closed and replaced atomically.
 *
 * @param session without a number
 */
record OpenSession(SessionRecord session, long replaces) implements Command {
    /** Every node has all sessions in memory, and one connection can open any number of them. */
    static final int SESSIONS_MAX = 100_000;

    /**
     * From this many sessions on, a user with half of all slots from one network is refused. So one client cannot lock
     * out all others.
     */
    static final int CROWDED_SESSIONS_MIN = SESSIONS_MAX / 10 * 9;

    static final int SESSIONS_PER_SOURCE_MAX = SESSIONS_MAX / 2;

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        if (state.importPhase() == ImportPhase.AWAITED) {
            return CommandResult.refused(
                    Refusal.Code.IMPORT_AWAITED); // through a node that opened its port before the wait began
        }
        ClientSession registered = state.session(session.getClientId());
        if (registered != null && replaces == 0) {
            return taken(registered);
        }
        if (registered != null && registered.number() != replaces) {
            return CommandResult.refused(Refusal.Code.CLIENT_ID_REGISTERED); // another connect was faster
        }
        if (registered == null && state.sessionCount() >= SESSIONS_MAX) {
            return CommandResult.refused(Refusal.Code.TOO_MANY_SESSIONS);
        }
        if (registered == null && isOverShare(state)) {
            return CommandResult.refused(
                    Refusals.of(Refusal.Code.TOO_MANY_SESSIONS_OF_SOURCE, String.valueOf(SESSIONS_PER_SOURCE_MAX)));
        }
        long bytes = ClientSession.costOf(session) - (registered == null ? 0 : registered.cost());
        Refusal noMemory = state.budget().sessionRefusal(ClientSession.ownerOf(session), bytes);
        if (noMemory != null) {
            return CommandResult.refused(noMemory);
        }
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        if (registered != null) {
            state.closeSession(registered, out);
        }
        long number = state.openSession(session, out);
        return CommandResult.of(ReplyProto.newBuilder().setOpenedSession(number).build(), out);
    }

    private boolean isOverShare(MachineState state) {
        return state.sessionCount() >= CROWDED_SESSIONS_MIN
                && state.sessionCount(session.getSource()) >= SESSIONS_PER_SOURCE_MAX;
    }

    private static CommandResult taken(ClientSession registered) {
        OpenSessionReply reply = OpenSessionReply.newBuilder()
                .setRegisteredSession(registered.number())
                .setRegisteredHeartbeatInbox(registered.heartbeatInbox())
                .setRegisteredUser(registered.user())
                .setRegisteredRestricted(registered.login().isRestricted())
                .setRegisteredBehindLink(registered.isBehindLink())
                .build();
        return new CommandResult(
                ReplyProto.newBuilder().setOpenSession(reply).build(), CommandResult.NOTHING.effects());
    }
}
