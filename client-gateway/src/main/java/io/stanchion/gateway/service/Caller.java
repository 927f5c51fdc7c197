package io.stanchion.gateway.service;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.CommandProto;
import org.jspecify.annotations.Nullable;

/**
 * The client that waits for the response to a request.
 *
 * @param replyTo null if it wants no response
 * @param link null unless the client is connected to another NATS server
 */
public record Caller(
        Login login, @Nullable Subject replyTo, @Nullable LinkAsSender link) {
    public static Caller of(Message request) {
        return new Caller(loginOf(request), request.reply(), linkOf(request));
    }

    /** Returns null unless the request came through a link. */
    public static @Nullable LinkAsSender linkOf(Message request) {
        return request.sender() instanceof LinkAsSender link ? link : null;
    }

    /** Requests through an external NATS server have no sender. */
    public static Login loginOf(Message request) {
        PublishingClient sender = request.sender();
        return sender == null ? Login.ANONYMOUS : sender.login();
    }

    /** Starts a command of this client. The state machine refuses the command if it names a session of another user. */
    public CommandProto.Builder newCommand() {
        return CommandProto.newBuilder().setRestrictedUser(login.restrictedUser());
    }
}
