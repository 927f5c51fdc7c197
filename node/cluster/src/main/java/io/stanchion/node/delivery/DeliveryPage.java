package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.Varints;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.store.MessageReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A few consecutive messages of a channel as pb.MsgProto, back to back in one array. The stored record is fields 3 and 4 as they go over
 * the wire; sequence and channel are put before it, time and redelivery behind.
 *
 * <p>A page ends before a large message.
 *
 * <p>The page is cached: when a message goes to many subscriptions, the message is read and encoded once. Owned by the leader's thread.
 */
final class DeliveryPage implements MessageReader.ReferenceSink {
    private static final int SEQUENCE_TAG = 1 << 3;
    private static final int CHANNEL_TAG = 2 << 3 | 2;
    private static final int TIMESTAMP_TAG = 5 << 3;
    private static final int REDELIVERED_TAG = 6 << 3;
    private static final int REDELIVERY_COUNT_TAG = 7 << 3;
    private static final int BYTES_MIN = 256;

    /** What a message needs beside channel and record: four tags, three numbers, and the flag for redelivery. */
    private static final int OVERHEAD_BYTES_MAX = 4 + 3 * Varints.BYTES_MAX + 1;

    private final MessageReader reader;

    /** Filled while a page is loaded, and never changed afterwards, because a message in flight may outlive the page. */
    private byte[] bytes = {};

    private ByteBuf loaded = Unpooled.EMPTY_BUFFER;
    private byte[] channelField = {};
    private int[] ends = new int[16];
    private long[] sequences = new long[16];
    private int count;
    private long channelId;
    private SequenceSpan wanted = SequenceSpan.of(0, 0);
    private int redeliveryCount;
    private String channel = "";
    private @Nullable LargeMessage large;
    private @Nullable LetterReference letter;

    DeliveryPage(MessageReader reader) {
        this.reader = reader;
    }

    /** Reads and encodes what is still stored of {@code first..last}, without the gaps of the delivery, unless this page holds just that. */
    void load(Delivery delivery, long first, long last) {
        SequenceSpan span = delivery.gaps() == 0
                ? SequenceSpan.of(first, last)
                : delivery.span().part(first, last);
        if (bytes.length > 0
                && channelId == delivery.channelId()
                && wanted.equals(span)
                && Objects.equals(letter, delivery.letter())
                && redeliveryCount == delivery.redeliveryCount()) {
            return;
        }
        int sizeBefore = bytes(count);
        clear();
        channelId = delivery.channelId();
        wanted = span;
        letter = delivery.letter();
        redeliveryCount = delivery.redeliveryCount();
        channel = QualifiedName.of(delivery.channel()).name();
        channelField = channelField(channel);
        int likely = sizeBefore + sizeBefore / 8; // pages of one subscription are alike
        bytes = new byte[Math.max(BYTES_MIN, Math.min(likely, 2 * StanDeliveries.PAGE_BYTES))];
        try {
            if (letter == null) {
                reader.read(channelId, first, last, this);
            } else {
                DeadLetterReader.read(reader, letter, this);
            }
        } catch (RuntimeException e) {
            clear(); // otherwise the rest would look deleted to the next caller
            throw e;
        }
        if (bytes(count) < bytes.length / 2) {
            // A queued message retains the whole array.
            bytes = Arrays.copyOf(bytes, Math.max(1, bytes(count)));
        }
        loaded = Unpooled.wrappedBuffer(bytes);
    }

    /** How many messages there are: fewer than asked for if some were trimmed or are gaps. */
    int count() {
        return count;
    }

    /** The last sequence that this page covers, of those that were asked for up to {@code last}. */
    long end(long last) {
        return large == null ? last : large.sequence() - 1;
    }

    /** The large message with this sequence; null unless the page ends before it. */
    @Nullable
    LargeMessage largeAt(long sequence) {
        return large != null && large.sequence() == sequence ? large : null;
    }

    /** The size of the first {@code messages} messages. */
    int bytes(int messages) {
        return messages == 0 ? 0 : ends[messages - 1];
    }

    long sequence(int index) {
        return sequences[index];
    }

    /** One message. The caller need not release the buffer. */
    ByteBuf message(int index) {
        int start = bytes(index);
        return loaded.slice(start, ends[index] - start);
    }

    /** All messages, for one subscriber. */
    MessagePage to(Subject inbox, Term term, @Nullable AuthorizedRecipient recipient) {
        return new MessagePage(inbox, bytes, Arrays.copyOf(ends, count), term, recipient);
    }

    void clear() {
        bytes = new byte[0];
        loaded = Unpooled.EMPTY_BUFFER;
        count = 0;
        large = null;
    }

    @Override
    public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
        if (large == null && wanted.contains(sequence)) {
            large = LargeMessage.ofStreaming(channel, sequence, timestampNanos, redeliveryCount, record);
        }
    }

    @Override
    public void onMessage(long sequence, long timestampNanos, ByteString stored) {
        if (large != null || !wanted.contains(sequence)) {
            return;
        }
        ByteString record = StreamRecordCursor.withoutStreamFields(stored);
        int at = bytes(count);
        int endMax = at + channelField.length + record.size() + OVERHEAD_BYTES_MAX;
        if (endMax > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(endMax, 2 * bytes.length));
        }
        byte[] out = bytes;
        out[at++] = SEQUENCE_TAG;
        at = Varints.write(sequence, out, at);
        System.arraycopy(channelField, 0, out, at, channelField.length);
        at += channelField.length;
        record.copyTo(out, at);
        at += record.size();
        if (timestampNanos != 0) {
            out[at++] = TIMESTAMP_TAG;
            at = Varints.write(timestampNanos, out, at);
        }
        if (redeliveryCount > 0) {
            out[at++] = REDELIVERED_TAG;
            out[at++] = 1;
            out[at++] = REDELIVERY_COUNT_TAG;
            at = Varints.write(redeliveryCount, out, at);
        }
        if (count == ends.length) {
            ends = Arrays.copyOf(ends, 2 * count);
            sequences = Arrays.copyOf(sequences, 2 * count);
        }
        sequences[count] = sequence;
        ends[count++] = at;
    }

    private static byte[] channelField(String channel) {
        byte[] name = channel.getBytes(StandardCharsets.UTF_8);
        byte[] field = new byte[1 + Varints.size(name.length) + name.length];
        field[0] = CHANNEL_TAG;
        System.arraycopy(name, 0, field, Varints.write(name.length, field, 1), name.length);
        return field;
    }
}
