package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.raftsm.delivery.jetstream.Destination;
import io.stanchion.raftsm.delivery.jetstream.OutgoingMessage;
import io.stanchion.raftsm.delivery.jetstream.StatusMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * What one JetStream member has yet to send to one connection, in order. Small messages to the same destination are collected in a page. Owned by the thread
 * {@code leader-term}.
 */
final class Outbox {
    /** Larger messages are sent one by one, which saves copies of them. */
    private static final int SMALL_BYTES_MAX = 4 * 1024;

    /** Statuses are not charged to anybody. So they are dropped while this many items wait, and their requests time out. */
    private static final int WAITING_ITEMS_MAX = 1_024;

    /** Names its large messages. */
    final long id;

    private final Term term;
    private final Deque<Item> items = new ArrayDeque<>();
    private final PageBuffer buffer;
    private boolean isWaiting;

    /** Something to publish. */
    sealed interface Item {
        Destination destination();
    }

    record Page(Destination destination, MessagePage page) implements Item {}

    record Single(Destination destination, Message message) implements Item {}

    /** A message whose data is not read yet. */
    record Large(Destination destination, Subject reply, LargeMessage message) implements Item {}

    /** The page that is being filled. All outboxes share one, because one member sends at a time. */
    static final class PageBuffer {
        private byte[] bytes = new byte[1024];
        private int[] ends = new int[16];
        private int count;
        private @Nullable Outbox owner;
        private @Nullable Destination destination;

        /** Moves the messages to their outbox. */
        void seal() {
            if (owner != null && destination != null) {
                MessagePage page = new MessagePage(
                        subjectOf(destination),
                        Arrays.copyOf(bytes, length()),
                        Arrays.copyOf(ends, count),
                        owner.term,
                        destination.recipient());
                owner.items.add(new Page(destination, page));
            }
            owner = null;
            destination = null;
            count = 0;
        }

        private int length() {
            return count == 0 ? 0 : ends[count - 1];
        }

        private void add(OutgoingMessage message) {
            int end = length() + JetStreamPageFormat.LENGTHS_BYTES + message.size();
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, 2 * end);
            }
            int at = JetStreamPageFormat.writeLengths(
                    bytes,
                    length(),
                    message.subject().size(),
                    message.ackSubjectLength(),
                    message.headers().size());
            at = write(message.subject(), bytes, at);
            System.arraycopy(message.ackSubject(), 0, bytes, at, message.ackSubjectLength());
            write(message.data(), bytes, write(message.headers(), bytes, at + message.ackSubjectLength()));
            if (count == ends.length) {
                ends = Arrays.copyOf(ends, 2 * count);
            }
            ends[count++] = end;
        }
    }

    Outbox(long id, Term term, PageBuffer buffer) {
        this.id = id;
        this.term = term;
        this.buffer = buffer;
    }

    static Subject subjectOf(Destination destination) {
        return Subject.ofBytes(destination.subject().toByteArray());
    }

    private static int write(ByteString part, byte[] target, int at) {
        part.copyTo(target, at);
        return at + part.size();
    }

    @SuppressWarnings("ReferenceEquality") // most messages have the very same destination as the one before
    void add(Destination destination, OutgoingMessage message) {
        LargeMessageReference large = message.large();
        if (large == null && message.size() <= SMALL_BYTES_MAX) {
            if (buffer.owner != this
                    || (destination != buffer.destination && !destination.equals(buffer.destination))) {
                buffer.seal();
                buffer.owner = this;
            }
            buffer.destination = destination;
            buffer.add(message);
            return;
        }
        buffer.seal();
        Subject reply = JetStreamDelivery.reply(
                ByteBuffer.wrap(message.ackSubject(), 0, message.ackSubjectLength()),
                message.subject().asReadOnlyByteBuffer());
        ByteString headers = message.headers();
        if (large != null) {
            items.add(new Large(
                    destination,
                    reply,
                    new LargeMessage(message.stream(), message.sequence(), headers, large, ByteString.EMPTY)));
        } else {
            byte[] content = new byte[headers.size() + message.data().size()];
            write(message.data(), content, write(headers, content, 0));
            items.add(new Single(
                    destination, messageTo(destination, reply, headers.size(), Unpooled.wrappedBuffer(content))));
        }
    }

    void add(Destination destination, StatusMessage status) {
        if (isWaiting && items.size() >= WAITING_ITEMS_MAX) {
            return;
        }
        buffer.seal();
        byte[] block = status.toHeaderBlock();
        Subject reply = status.reply().isEmpty() ? null : Subject.of(status.reply());
        items.add(new Single(destination, messageTo(destination, reply, block.length, Unpooled.wrappedBuffer(block))));
    }

    Message messageTo(Destination destination, @Nullable Subject reply, int headerBytes, ByteBuf content) {
        return new Message(subjectOf(destination), reply, headerBytes, content, term, null, destination.recipient());
    }

    /** Its items cannot be sent at once. */
    void markWaiting() {
        isWaiting = true;
    }

    /** The next item; null if all are sent. */
    @Nullable
    Item first() {
        buffer.seal();
        return items.peek();
    }

    void removeFirst() {
        items.remove();
    }
}
