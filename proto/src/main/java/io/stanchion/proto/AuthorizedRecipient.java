package io.stanchion.proto;

import io.stanchion.proto.jetstream.Requester;
import io.stanchion.proto.peer.RecipientProto;
import java.util.List;

/**
 * The user for whom a service sends a message. Any client can subscribe to an inbox, or name the inbox of another client, so each connection
 * checks the recipient before it writes the message. Streaming messages for clients without a login have no recipient.
 *
 * @param channel of a streaming delivery, with its account; otherwise empty
 * @param queueGroup of the subscription that gets a delivery; empty if it has none
 * @param ackInbox of that subscription
 * @param member the ID of the JetStream member, if the nodes must remember this delivery for the next leader; otherwise 0
 * @param nodes the nodes that must remember it; empty for all. Others get the delivery only for a monitoring tool
 */
public record AuthorizedRecipient(
        Kind kind, Login login, String channel, String queueGroup, String ackInbox, long member, List<String> nodes) {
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
            new AuthorizedRecipient(Kind.JETSTREAM, Login.ANONYMOUS, "", "", "", 0, List.of());

    /** The recipient of a streaming delivery. */
    public AuthorizedRecipient(Login login, String channel, String queueGroup, String ackInbox) {
        this(Kind.STREAMING, login, channel, queueGroup, ackInbox, 0, List.of());
    }

    /** The recipient of a streaming response or heartbeat. */
    public AuthorizedRecipient(Login login) {
        this(login, "", "", "");
    }

    /** The recipient of all that JetStream sends to a reply subject or a deliver subject. */
    public static AuthorizedRecipient ofJetStream(Login login, boolean isExclusive) {
        return !isExclusive && login.equals(Login.ANONYMOUS)
                ? ANONYMOUS_JETSTREAM
                : new AuthorizedRecipient(
                        isExclusive ? Kind.JETSTREAM_EXCLUSIVE : Kind.JETSTREAM, login, "", "", "", 0, List.of());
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
                proto.getAckInbox(),
                proto.getMember(),
                proto.getNodesList());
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
                .setMember(member)
                .addAllNodes(nodes)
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

    /** The same recipient, for a delivery that the nodes remember. */
    public AuthorizedRecipient tracked(long ofMember, List<String> byNodes) {
        return new AuthorizedRecipient(kind, login, channel, queueGroup, ackInbox, ofMember, byNodes);
    }

    public boolean isTrackedBy(String nodeId) {
        return member != 0 && (nodes.isEmpty() || nodes.contains(nodeId));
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
        return !isPrivate() || subscriber.sharesInboxesWith(login) || login.standsFor(subscriber);
    }
}
