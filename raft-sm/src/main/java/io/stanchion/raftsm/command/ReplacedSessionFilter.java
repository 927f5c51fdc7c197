package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.MachineState;

/**
 * Refuses requests that waited for long in a gateway, if their client has opened another session since. A late close must not end the new
 * session, and a late subscribe must not add a subscription without a listener. Publishes, acks and pings are safe, because they name their
 * session.
 */
final class ReplacedSessionFilter {
    private ReplacedSessionFilter() {}

    /**
     * Whether the session that a command was meant for has been replaced.
     *
     * @param isLate whether the batch is late. If not, the check applies only to a command that requests it
     */
    static boolean isForReplacedSession(CommandProto command, boolean isLate, MachineState state) {
        return switch (command.getCommandCase()) {
            case CLOSE_SESSION ->
                (isLate || command.getCloseSession().getOnlyThis())
                        && isReplaced(
                                command.getCloseSession().getClientId(),
                                command.getCloseSession().getSession(),
                                state);
            case SUBSCRIBE ->
                isLate
                        && isReplaced(
                                command.getSubscribe().getClientId(),
                                command.getSubscribe().getSession(),
                                state);
            default -> false;
        };
    }

    private static boolean isReplaced(String clientId, long meant, MachineState state) {
        ClientSession registered = state.session(clientId);
        return meant != 0 && registered != null && registered.number() != meant;
    }

    /** Replies as for an unregistered client, because the registered session is another one. */
    static CommandResult refuse() {
        return CommandResult.refused(Refusal.Code.UNKNOWN_CLIENT);
    }
}
