package io.stanchion.node.peer;

import com.google.protobuf.CodedInputStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.peer.RoutedMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes a batch of {@link BatchableMessage}s step by step, and passes them to a router. Owned by the event loop of the stream. */
final class RoutedBatchReader {
    private final RoutedMessage routed;
    private final List<Subject> queueGroups;
    private final Account account;
    private final Router router;
    private final IngressOrigin origin;
    private final PublishingClient sender;

    /** For each message: its subject, its reply subject and the length of its headers. */
    private final byte[] descriptors;

    private int descriptorStart;
    private int descriptorBytes;
    private int contentStart;
    private int index;

    RoutedBatchReader(RoutedMessage routed, List<Subject> queueGroups, Account account, String nodeId) {
        this.routed = routed;
        this.queueGroups = queueGroups;
        this.account = account;
        this.router = account.router();
        this.origin = IngressOrigin.MESH.withNode(nodeId);
        this.sender = PublishingClient.remote(routed.getUser(), routed.getRestricted());
        this.descriptors = routed.getBatch().toByteArray();
    }

    /** Delivers one message, or a page of consecutive messages that differ only in their payloads. Returns whether more messages follow. */
    boolean deliverNext() {
        try {
            CodedInputStream in =
                    CodedInputStream.newInstance(descriptors, descriptorStart, descriptors.length - descriptorStart);
            Subject subject = Subject.ofBytes(in.readByteArray());
            byte[] reply = in.readByteArray();
            int headerBytes = in.readUInt32();
            descriptorBytes = in.getTotalBytesRead();
            deliver(subject, reply.length == 0 ? null : Subject.ofBytes(reply), headerBytes);
            return index < routed.getLengthsCount();
        } catch (IOException e) {
            throw new UncheckedIOException("a peer has sent a malformed batch", e);
        }
    }

    private void deliver(Subject subject, @Nullable Subject reply, int headerBytes) {
        boolean beginsPage = reply == null && headerBytes == 0 && queueGroups.isEmpty() && repeatsDescriptor(1);
        if (!beginsPage || !router.tryDeliverFromPeer(subject, () -> takePage(subject))) {
            ByteBuf content = Unpooled.wrappedBuffer(take(1, routed.getLengths(index)));
            Message message = new Message(subject, reply, headerBytes, content, null, sender);
            if (!account.tryTraceFromPeer(origin.node(), message, queueGroups, origin)) {
                router.deliverFromPeer(message, queueGroups, origin);
            }
        }
    }

    /** Whether the message this far ahead has the present descriptor, given that the messages between have it. */
    private boolean repeatsDescriptor(int ahead) {
        int start = descriptorStart + ahead * descriptorBytes;
        return start + descriptorBytes <= descriptors.length
                && Arrays.equals(
                        descriptors, start - descriptorBytes, start, descriptors, start, start + descriptorBytes);
    }

    private MessagePage takePage(Subject subject) {
        int count = 1;
        while (repeatsDescriptor(count)) {
            count++;
        }
        int[] ends = new int[count];
        int bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes += routed.getLengths(index + i);
            ends[i] = bytes;
        }
        return new MessagePage(subject, take(count, bytes), ends, sender);
    }

    /** Returns a copy of the contents, so that a queued delivery does not keep the whole batch in memory. */
    private byte[] take(int count, int bytes) {
        index += count;
        descriptorStart += count * descriptorBytes;
        contentStart += bytes;
        return routed.getContent().substring(contentStart - bytes, contentStart).toByteArray();
    }
}
