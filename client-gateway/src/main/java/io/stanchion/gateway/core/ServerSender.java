package io.stanchion.gateway.core;

import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as the sender of a message. Subscribers, streams and imports treat that message like the message of a client without permissions.
 * No service takes it for a request, because a user may have chosen its subject and its content.
 *
 * @param login of the user on whose behalf the message is sent
 */
public record ServerSender(Kind kind, Login login, PublishOrderBarrier publishOrder) implements PublishingClient {
    public static final ServerSender EVENTS = new ServerSender(Kind.EVENT, Login.ANONYMOUS);

    private static final Subject JETSTREAM = Subject.of("$JS.");
    private static final Subject SYSTEM = Subject.of("$SYS.");

    /** What has chosen the subject. */
    public enum Kind {
        /** The server or its configuration. */
        EVENT,
        /** The server, for an auth callout. The request has a password, so no stream stores it. */
        CALLOUT,
        /** The configuration of a stream. */
        REPUBLISH,
        /** A user, as a reply subject, a deliver subject or the destination of a trace. */
        ADDRESSED
    }

    public ServerSender(Kind kind, Login login) {
        this(kind, login, PublishOrderBarrier.UNKNOWN);
    }

    /**
     * The sender that streams and imports see for a message that has none; null if they must not get the message. They get what JetStream sends to
     * a subject to which its user may publish. They get no response to a client of another account, whose reply subject no permission has checked.
     */
    public static @Nullable ServerSender of(Message message) {
        AuthorizedRecipient user = message.recipient();
        if (user == null || !isAddressable(message.subject(), user)) {
            return null;
        }
        return message.term() == null && user.login().equals(Login.FOREIGN)
                ? null
                : new ServerSender(Kind.ADDRESSED, user.login());
    }

    /** Whether a stream or an import on this subject can get the deliveries for this user. */
    public static boolean isAddressable(Subject subject, AuthorizedRecipient user) {
        return !user.isPrivate() && !subject.startsWith(JETSTREAM) && !subject.startsWith(SYSTEM);
    }

    public static boolean is(@Nullable PublishingClient sender, Kind kind) {
        return sender instanceof ServerSender server && server.kind == kind;
    }

    /** Whether the cluster has sent the message, in this account or before an import. */
    public static boolean isOriginOf(Message message) {
        return message.originalSender() instanceof ServerSender;
    }

    @Override
    public String user() {
        return login.user();
    }

    @Override
    public long source() {
        return 0;
    }

    @Override
    public Permissions permissions() {
        return Permissions.NONE;
    }

    @Override
    public void reserve(Subject inbox) {}

    @Override
    public String describe(boolean detailed) {
        return "{}";
    }
}
