package io.stanchion.node.peer;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.proto.peer.RoutedMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A small message of a client that waits in a {@link MeshQueue}. Its <em>envelope</em> is the account, the user and the queue group. Consecutive
 * messages with the same envelope share one {@link RoutedMessage}, which costs more than their bytes. {@link RoutedBatchReader} decodes it. Immutable.
 */
final class BatchableMessage {
    /** A batch copies each content once more. */
    private static final int CONTENT_BYTES_MAX = 2 << 10;

    private static final Subject NO_REPLY = Subject.of("");

    private final String account;
    private final String user;
    private final boolean isRestricted;
    private final @Nullable Subject queueGroup;
    private final Subject subject;
    private final Subject reply;
    private final int headerBytes;
    private final byte[] content;

    private BatchableMessage(String account, Message message, PublishingClient sender, @Nullable Subject queueGroup) {
        this.account = account;
        this.user = RoutedMessageEncoder.userFor(message.subject(), sender);
        this.isRestricted = sender.login().isRestricted();
        this.queueGroup = queueGroup;
        this.subject = message.subject();
        this.reply = Objects.requireNonNullElse(message.reply(), NO_REPLY);
        this.headerBytes = message.headerBytes();
        ByteBuf borrowed = message.content();
        this.content = new byte[borrowed.readableBytes()];
        borrowed.getBytes(borrowed.readerIndex(), content);
    }

    /** Null if the message is too large, or needs more fields than the envelope has. */
    static @Nullable BatchableMessage tryCopy(
            String account, Message message, List<Subject> queueGroups, IngressOrigin origin) {
        PublishingClient sender = message.sender();
        if (sender == null
                || message.content().readableBytes() > CONTENT_BYTES_MAX
                || message.term() != null
                || message.recipient() != null
                || !message.importer().isEmpty()
                || !origin.isClient()
                || queueGroups.size() > 1) {
            return null;
        }
        return new BatchableMessage(account, message, sender, queueGroups.isEmpty() ? null : queueGroups.get(0));
    }

    String account() {
        return account;
    }

    /** About the encoded size of this message alone. */
    int bytes() {
        int envelope = account.length() + user.length() + (queueGroup == null ? 0 : queueGroup.heapBytes());
        return envelope + subject.length() + reply.length() + content.length;
    }

    boolean hasEnvelopeOf(BatchableMessage other) {
        return account.equals(other.account)
                && user.equals(other.user)
                && isRestricted == other.isRestricted
                && Objects.equals(queueGroup, other.queueGroup);
    }

    /** @param messages with the same envelope. A single message is not encoded as a batch. */
    static RoutedMessage encode(List<BatchableMessage> messages) {
        BatchableMessage first = messages.get(0);
        RoutedMessage.Builder routed = first.envelope();
        if (messages.size() > 1) {
            writeBatch(messages, routed);
        } else {
            routed.setSubject(AnnouncedInterest.bytes(first.subject))
                    .setReply(AnnouncedInterest.bytes(first.reply))
                    .setHeaderBytes(first.headerBytes)
                    .setContent(UnsafeByteOperations.unsafeWrap(first.content));
        }
        return routed.build();
    }

    private RoutedMessage.Builder envelope() {
        RoutedMessage.Builder routed =
                RoutedMessage.newBuilder().setByClient(true).setUser(user).setRestricted(isRestricted);
        if (!account.equals(Account.GLOBAL)) {
            routed.setAccount(account);
        }
        if (queueGroup != null) {
            routed.addQueueGroups(AnnouncedInterest.bytes(queueGroup));
        }
        return routed;
    }

    private static void writeBatch(List<BatchableMessage> messages, RoutedMessage.Builder routed) {
        int batchBytes = 0;
        int contentBytes = 0;
        for (BatchableMessage each : messages) {
            batchBytes += CodedOutputStream.computeByteArraySizeNoTag(each.subject.array())
                    + CodedOutputStream.computeByteArraySizeNoTag(each.reply.array())
                    + CodedOutputStream.computeUInt32SizeNoTag(each.headerBytes);
            contentBytes += each.content.length;
        }
        byte[] batch = new byte[batchBytes];
        byte[] contents = new byte[contentBytes];
        CodedOutputStream out = CodedOutputStream.newInstance(batch);
        int end = 0;
        try {
            for (BatchableMessage each : messages) {
                out.writeByteArrayNoTag(each.subject.array());
                out.writeByteArrayNoTag(each.reply.array());
                out.writeUInt32NoTag(each.headerBytes);
                System.arraycopy(each.content, 0, contents, end, each.content.length);
                end += each.content.length;
                routed.addLengths(each.content.length);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        routed.setBatch(UnsafeByteOperations.unsafeWrap(batch)).setContent(UnsafeByteOperations.unsafeWrap(contents));
    }
}
