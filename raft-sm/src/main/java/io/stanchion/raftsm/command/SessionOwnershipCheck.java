package io.stanchion.raftsm.command;

import io.stanchion.proto.Login;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.SubscribeProto;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.MachineState;
import org.jspecify.annotations.Nullable;

/**
 * Keeps restricted users out of the sessions and durables of other users. A gateway cannot decide this, because its replica may be behind. {@link io.stanchion.raftsm.command.ChannelAppend} and
 * {@link io.stanchion.raftsm.command.PingSession} look only among the sessions of their user, and need no check here.
 */
final class SessionOwnershipCheck {
    private SessionOwnershipCheck() {}

    /** Applies a command, unless it names a session that its user does not own. */
    static CommandResult apply(CommandProto proto, Command command, EntryMetadata context, MachineState state) {
        Login login = Login.ofRestrictedUser(proto.getRestrictedUser());
        ClientSession session = login.isRestricted() ? sessionOf(proto, state) : null;
        if (session == null) {
            return command.apply(context, state);
        }
        if (!login.mayActFor(session.login())) {
            return CommandResult.refused(
                    proto.hasOpenSession() ? Refusal.Code.CLIENT_ID_REGISTERED : Refusal.Code.NOT_PERMITTED);
        }
        if (proto.hasSubscribe()) {
            if (isDurableOfAnother(proto.getSubscribe(), login, state)) {
                return CommandResult.refused(Refusal.Code.DURABLE_OF_ANOTHER_USER);
            }
            session.restrict(); // a reload may have restricted the user since it connected
        }
        return command.apply(context, state);
    }

    /** A durable outlives its session, and then anybody can connect with its client ID. Queue groups are shared among users. */
    private static boolean isDurableOfAnother(SubscribeProto request, Login login, MachineState state) {
        Channel channel = state.channel(request.getChannel());
        if (channel == null
                || request.getMayTakeOver()
                || !request.getQueueGroup().isEmpty()) {
            return false;
        }
        Consumer durable = channel.consumer(ConsumerName.of(request.getClientId(), request.getDurableName(), ""));
        return durable != null && !durable.user().isEmpty() && !durable.user().equals(login.user());
    }

    private static @Nullable ClientSession sessionOf(CommandProto proto, MachineState state) {
        return switch (proto.getCommandCase()) {
            case OPEN_SESSION -> state.session(proto.getOpenSession().getClientId());
            case CLOSE_SESSION -> state.session(proto.getCloseSession().getClientId());
            case SUBSCRIBE -> state.session(proto.getSubscribe().getClientId());
            case CLOSE_SUBSCRIPTION ->
                state.session(proto.getCloseSubscription().getClientId());
            default -> null;
        };
    }
}
