package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.proto.peer.PrefetchedMessage;
import io.stanchion.raftsm.delivery.Delivery;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Addresses the prefetch buffers at the gateways, and limits their memory. Owned by the thread {@code leader-term}.
 *
 * <p>The buffers of a user may grow while they hold less than is still free. So one user gets half of the memory at most,
 * and the next one half of the rest. A subscriber without room receives each message from the leader.
 */
final class RemotePrefetchBuffers {
    /** The limit for all buffers of the cluster together, and so for each node. */
    static final long BYTES_MAX = MemoryPool.PREFETCH.fixedBytes();

    static final int FRAME_BYTES_MAX = 64 << 10;

    /** The heap that a buffered message needs beside its content. */
    static final int MESSAGE_OVERHEAD_BYTES = 96;

    private final long term;
    private final DeliveryGateways gateways;
    private final Map<User, Long> bytesByUser = new HashMap<>();
    private long bytes;
    private long lastNumber;

    /** The subscriptions whose gateway has a buffer. */
    private final Set<Long> open = new HashSet<>();

    /** @param name empty for all clients that did not have to log in */
    private record User(String account, String name) {}

    /** @param term of this leader */
    RemotePrefetchBuffers(long term, DeliveryGateways gateways) {
        this.term = term;
        this.gateways = gateways;
    }

    /** Returns a new buffer for the subscriber of a delivery; null if its user has no room, or its gateway keeps no buffers. */
    @Nullable
    Buffer tryOpen(Delivery delivery, Delivery.Prefetch prefetch) {
        AuthorizedRecipient recipient = delivery.recipient();
        User user = new User(
                QualifiedName.of(delivery.channel()).account(),
                recipient == null ? "" : recipient.login().user());
        if (!hasRoom(user) || !StanSubjects.isInbox(Subject.of(delivery.inbox()))) {
            return null;
        }
        String gateway = gateways.prefetchNode(user.account, delivery.inbox());
        if (gateway == null) {
            return null;
        }
        PrefetchFrame.Builder header = PrefetchFrame.newBuilder()
                .setNumber(term << Integer.SIZE | ++lastNumber)
                .setTerm(term)
                .setAckInbox(prefetch.ackInbox())
                .setWindow(prefetch.window())
                .setInbox(delivery.inbox())
                .setAccount(user.account);
        if (recipient != null) {
            header.setRecipient(recipient.toProto());
        }
        return new Buffer(delivery.subscription(), gateway, user, header.build());
    }

    boolean isOpen(long subscription) {
        return open.contains(subscription);
    }

    private boolean hasRoom(User user) {
        return bytesByUser.getOrDefault(user, 0L) < BYTES_MAX - bytes;
    }

    /** Adds the first messages of a page to a frame, and returns how many fit. The first message always fits, however large. */
    static int fill(PrefetchFrame.Builder frame, DeliveryPage page) {
        boolean isWhole = page.bytes(page.count()) <= FRAME_BYTES_MAX || page.count() == 1;
        int messages = 0;
        while (messages < page.count() && (messages == 0 || page.bytes(messages + 1) <= FRAME_BYTES_MAX)) {
            ByteBuffer content = page.message(messages).nioBuffer();
            // A buffer on this node would retain the whole page.
            frame.addMessages(PrefetchedMessage.newBuilder()
                    .setSequence(page.sequence(messages))
                    .setContent(isWhole ? UnsafeByteOperations.unsafeWrap(content) : ByteString.copyFrom(content)));
            messages++;
        }
        return messages;
    }

    /** One buffer. Its gateway creates it with the first frame that has messages. */
    final class Buffer {
        private final long subscription;
        private final String gateway;
        private final User user;
        private final PrefetchFrame header;
        private long size;

        private Buffer(long subscription, String gateway, User user, PrefetchFrame header) {
            this.subscription = subscription;
            this.gateway = gateway;
            this.user = user;
            this.header = header;
        }

        long number() {
            return header.getNumber();
        }

        PrefetchFrame.Builder newFrame() {
            return header.toBuilder();
        }

        void send(PrefetchFrame.Builder frame) {
            open.add(subscription);
            gateways.sendPrefetch(gateway, frame.build());
        }

        /** Whether the buffer may take another frame. */
        boolean mayGrow() {
            return hasRoom(user);
        }

        /** In bytes. */
        long size() {
            return size;
        }

        void resize(long newSize) {
            long change = newSize - size;
            size = newSize;
            bytes += change;
            if (bytesByUser.merge(user, change, Long::sum) == 0) {
                bytesByUser.remove(user);
            }
        }

        /** The gateway frees the messages, and reports the last delivered sequence with its next acks. */
        void close() {
            send(newFrame().setEnd(true));
            open.remove(subscription);
            resize(0);
        }
    }
}
