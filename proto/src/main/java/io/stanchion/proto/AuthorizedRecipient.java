package io.stanchion.proto;

import io.stanchion.proto.jetstream.Requester;
import io.stanchion.proto.peer.RecipientProto;

/**
 * The user for whom a service sends a message. Any client can subscribe to an inbox, or name the inbox of another client, so each connection
 * checks the recipient before it writes the message. Streaming messages for clients without a login have no recipient.
 *
 * @param channel of a streaming delivery, with its account; otherwise empty
 * @param queueGroup of the subscription that gets a delivery; empty if it has none
 * @param ackInbox of that subscription
 */
public record AuthorizedRecipient(Kind kind, Login login, String channel, String queueGroup, String ackInbox) {
    /** The service that sends the message. */
    public enum Kind {
        /** NATS Streaming. The message reaches the users who share their inboxes with the recipient. */
        STREAMING,
        /** JetStream, on a subject to which the recipient may publish. The message counts as a plain message of that user. */
        JETSTREAM,
        /** JetStream or another responder, on a subject to which the recipient may not publish. The message reaches no other user. */
        JETSTREAM_EXCLUSIVE
    }

    private static final AuthorizedRecipient ANONYMOUS_JETSTREAM =
            new AuthorizedRecipient(Kind.JETSTREAM, Login.ANONYMOUS, "", "", "");

    /** The recipient of a streaming delivery. */
    public AuthorizedRecipient(Login login, String channel, String queueGroup, String ackInbox) {
        this(Kind.STREAMING, login, channel, queueGroup, ackInbox);
    }

    /** The recipient of a streaming response or heartbeat. */
    public AuthorizedRecipient(Login login) {
        this(login, "", "", "");
    }

    /** The recipient of all that JetStream sends to a reply subject or a deliver subject. */
    public static AuthorizedRecipient ofJetStream(Login login, boolean isExclusive) {
        return !isExclusive && login.equals(Login.ANONYMOUS)
                ? ANONYMOUS_JETSTREAM
                : new AuthorizedRecipient(isExclusive ? Kind.JETSTREAM_EXCLUSIVE : Kind.JETSTREAM, login, "", "", "");
    }

    public static AuthorizedRecipient ofJetStream(Requester requester) {
        return ofJetStream(Login.of(requester.getUser(), requester.getRestricted()), requester.getExclusive());
    }

    public static AuthorizedRecipient from(RecipientProto proto) {
        return new AuthorizedRecipient(
                kindOf(proto),
                new Login(proto.getUser(), proto.getRestricted()),
                proto.getChannel(),
                proto.getQueueGroup(),
                proto.getAckInbox());
    }

    private static Kind kindOf(RecipientProto proto) {
        return switch (proto.getKind()) {
            case STREAMING -> Kind.STREAMING;
            case JETSTREAM -> Kind.JETSTREAM;
            case JETSTREAM_EXCLUSIVE, UNRECOGNIZED -> Kind.JETSTREAM_EXCLUSIVE;
        };
    }

    public RecipientProto toProto() {
        return RecipientProto.newBuilder()
                .setKind(
                        switch (kind) {
                            case STREAMING -> RecipientProto.Kind.STREAMING;
                            case JETSTREAM -> RecipientProto.Kind.JETSTREAM;
                            case JETSTREAM_EXCLUSIVE -> RecipientProto.Kind.JETSTREAM_EXCLUSIVE;
                        })
                .setUser(login.user())
                .setRestricted(login.isRestricted())
                .setChannel(channel)
                .setQueueGroup(queueGroup)
                .setAckInbox(ackInbox)
                .build();
    }

    /** The inverse of {@link #ofJetStream(Requester)}. */
    public Requester toRequester() {
        return Requester.newBuilder()
                .setUser(login.user())
                .setRestricted(login.isRestricted())
                .setExclusive(kind == Kind.JETSTREAM_EXCLUSIVE)
                .build();
    }

    public boolean isOfStreaming() {
        return kind == Kind.STREAMING;
    }

    public boolean isOfDelivery() {
        return !channel.isEmpty();
    }

    /** Whether the message is only for some users. It then stays in its account. */
    public boolean isPrivate() {
        return kind != Kind.JETSTREAM;
    }

    /** Whether a subscriber with this login may receive the message. */
    public boolean includes(Login subscriber) {
        return !isPrivate() || subscriber.sharesInboxesWith(login);
    }
}
