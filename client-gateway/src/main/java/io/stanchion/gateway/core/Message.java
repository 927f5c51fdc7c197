package io.stanchion.gateway.core;

import io.netty.buffer.ByteBuf;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.Login;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A message on its way through the router.
 *
 * @param headerBytes length of the header block at the start of {@code content}; 0 if there is none
 * @param content header block and payload. It is only lent to the receiver of a call. A receiver that keeps the message longer retains the
 *     content, and releases it when done. Several threads may read one message at the same time, so readers use absolute indices or a
 *     duplicate.
 * @param term the term of the leader that delivers the message to a streaming subscriber; null for every other message
 * @param sender the client that has published the message, or a {@link ServerSender}; null for the responses and deliveries of the cluster
 * @param recipient the user for whom the streaming service or JetStream sends the message, or who alone may receive a reply; otherwise null
 */
public record Message(
        Subject subject,
        @Nullable Subject reply,
        int headerBytes,
        ByteBuf content,
        @Nullable Term term,
        @Nullable PublishingClient sender,
        @Nullable AuthorizedRecipient recipient) {
    /** A message for all subscribers of its subject. */
    public Message(
            Subject subject,
            @Nullable Subject reply,
            int headerBytes,
            ByteBuf content,
            @Nullable Term term,
            @Nullable PublishingClient sender) {
        this(subject, reply, headerBytes, content, term, sender, null);
    }

    /** A message of the cluster itself. */
    public Message(Subject subject, @Nullable Subject reply, int headerBytes, ByteBuf content) {
        this(subject, reply, headerBytes, content, null);
    }

    /** A message that a leader delivers to a streaming subscriber. */
    public Message(Subject subject, @Nullable Subject reply, int headerBytes, ByteBuf content, @Nullable Term term) {
        this(subject, reply, headerBytes, content, term, null);
    }

    /** A copy of the header block, cut at the size that a stream accepts. */
    public HeaderBlock headers() {
        return headers(HeaderBlock.STORED_BYTES_MAX);
    }

    /** A copy of the header block, cut at this size. */
    public HeaderBlock headers(int bytesMax) {
        return headerBytes == 0
                ? HeaderBlock.EMPTY
                : new HeaderBlock(content.toString(
                        content.readerIndex(), Math.min(headerBytes, bytesMax), StandardCharsets.ISO_8859_1));
    }

    /** Whether the streaming service sends this message to a user. */
    public boolean isForStreamingUser() {
        return recipient != null && recipient.isOfStreaming();
    }

    /** Whether a control line can carry the subject and the reply, see {@link Subject#isOneArgument()}. */
    public boolean hasEncodableSubjects() {
        return subject.isOneArgument() && (reply == null || reply.isOneArgument());
    }

    /** Whether only some users may receive this message. */
    public boolean isPrivate() {
        return recipient != null && recipient.isPrivate();
    }

    /** See {@link CrossAccountSender#importer}; empty unless this is a request from another account. */
    public String importer() {
        return sender instanceof CrossAccountSender importing ? importing.importer() : "";
    }

    /** The sender before any import. */
    public @Nullable PublishingClient originalSender() {
        return sender instanceof CrossAccountSender foreign ? foreign.client() : sender;
    }

    /** The same message with other subjects. It shares the content. */
    public Message withSubjects(Subject otherSubject, @Nullable Subject otherReply) {
        return new Message(otherSubject, otherReply, headerBytes, content, term, sender, recipient);
    }

    /** The same message from another sender. It shares the content. */
    public Message withSender(PublishingClient other) {
        return new Message(subject, reply, headerBytes, content, term, other, recipient);
    }

    /** A response or heartbeat of the streaming service to a client with this login. */
    public static Message to(Login login, Subject inbox, @Nullable Subject reply, ByteBuf content) {
        return new Message(inbox, reply, 0, content, null, null, recipientOf(login));
    }

    /** The recipient of responses and heartbeats; null for a client that did not have to log in. */
    public static @Nullable AuthorizedRecipient recipientOf(Login login) {
        return login.isAuthenticated() ? new AuthorizedRecipient(login) : null;
    }
}
