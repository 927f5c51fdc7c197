package io.stanchion.raftsm.delivery.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The message that a consumer is about to deliver. One object is reused for all its messages, so a receiver copies what it keeps. Owned by
 * the leader's thread.
 *
 * <p>The ack subject is {@code $JS.ACK.<stream>.<consumer>.<deliveries>.<stream sequence>.<consumer sequence>.<time>.<pending>}.
 */
public final class OutgoingMessage {

    private static final int DIGITS_MAX = 19;

    /** Five numbers with their dots. */
    private static final int NUMBERS_BYTES_MAX = 5 * (1 + DIGITS_MAX);

    /** Divides an int by ten. A new node runs C1 code, and C1 does not replace a division by a multiplication. */
    private static final long ONE_TENTH = 0xCCCCCCCDL;

    private static final int ONE_TENTH_SHIFT = 35;

    private final String stream;

    /** The subject of a message that has none. */
    private final ByteString channel;

    private final boolean isTracked;
    private final int prefixLength;
    private final byte[] ackSubject;
    private int ackSubjectLength;

    /** The digits of a timestamp, which all messages of a run share. */
    private byte[] time = {'0'};

    private long sequence;
    private long following;
    private long timestampNanos;
    private ByteString subject = ByteString.EMPTY;
    private ByteString headers = ByteString.EMPTY;
    private ByteString data = ByteString.EMPTY;
    private @Nullable LargeMessageReference large;
    private List<String> route = List.of();

    OutgoingMessage(JetStreamMemberState consumer) {
        stream = consumer.stream();
        channel = ByteString.copyFromUtf8(consumer.channel());
        isTracked = consumer.isTracked();
        byte[] prefix = ("$JS.ACK." + stream + "." + consumer.record().getName()).getBytes(StandardCharsets.UTF_8);
        prefixLength = prefix.length;
        ackSubject = Arrays.copyOf(prefix, prefixLength + NUMBERS_BYTES_MAX);
    }

    /** @param largeRecord has the data instead of the record; null for an ordinary message */
    void load(long newTimestampNanos, ByteString record, @Nullable LargeMessageReference largeRecord) {
        if (newTimestampNanos != timestampNanos) {
            timestampNanos = newTimestampNanos;
            time = Long.toString(timestampNanos).getBytes(StandardCharsets.US_ASCII);
        }
        StreamRecordCursor.Fields parsed = StreamRecordCursor.parse(record);
        subject = parsed.subject().isEmpty() ? channel : parsed.subject();
        headers = parsed.headers();
        data = parsed.data();
        large = largeRecord;
    }

    /** Replaces the data by a header with its size. */
    void keepHeadersOnly() {
        addHeader("Nats-Msg-Size", Integer.toString(dataBytes()));
        data = ByteString.EMPTY;
        large = null;
    }

    void addHeader(String name, String value) {
        headers = HeaderBlock.of(headers).with(HeaderBlock.line(name, value)).toByteString();
    }

    /** This message and the matching ones that follow. */
    long backlog() {
        return following + 1;
    }

    /** @param pending how many matching messages follow */
    void number(long deliveries, long streamSequence, long consumerSequence, long pending) {
        sequence = streamSequence;
        following = pending;
        ackSubjectLength = prefixLength;
        append(deliveries);
        append(streamSequence);
        append(consumerSequence);
        ackSubject[ackSubjectLength++] = '.';
        System.arraycopy(time, 0, ackSubject, ackSubjectLength, time.length);
        ackSubjectLength += time.length;
        append(pending);
    }

    private void append(long number) {
        ackSubject[ackSubjectLength++] = '.';
        int digits = 1;
        for (long power = 10; digits < DIGITS_MAX && number >= power; power *= 10) {
            digits++;
        }
        long rest = number;
        for (int i = ackSubjectLength + digits - 1; i >= ackSubjectLength; i--) {
            long tenth = rest <= Integer.MAX_VALUE ? (rest * ONE_TENTH) >>> ONE_TENTH_SHIFT : rest / 10;
            ackSubject[i] = (byte) ('0' + rest - 10 * tenth);
            rest = tenth;
        }
        ackSubjectLength += digits;
    }

    /** Releases the stored run, of which the parts of the message are views. */
    void clear() {
        subject = ByteString.EMPTY;
        headers = ByteString.EMPTY;
        data = ByteString.EMPTY;
        large = null;
    }

    public String stream() {
        return stream;
    }

    public long sequence() {
        return sequence;
    }

    /** The subject under which the message is stored. */
    public ByteString subject() {
        return subject;
    }

    /** The array that begins with the ack subject. Must not be changed. */
    public byte[] ackSubject() {
        return ackSubject;
    }

    public int ackSubjectLength() {
        return ackSubjectLength;
    }

    /** The header block; empty if there is none. */
    public ByteString headers() {
        return headers;
    }

    /** Empty for a {@link #large} message. */
    public ByteString data() {
        return data;
    }

    /** Where the data of a large message is; null for an ordinary message. */
    public @Nullable LargeMessageReference large() {
        return large;
    }

    private int dataBytes() {
        return large == null ? data.size() : large.dataBytes();
    }

    /** The size that counts for {@code max_bytes}, flow control and the rate limit. */
    public int size() {
        return subject.size() + ackSubjectLength + headers.size() + dataBytes();
    }

    /** See {@link JetStreamMemberState#isTracked}. */
    public boolean isTracked() {
        return isTracked;
    }

    /**
     * The sink calls this when it sends a tracked message. The route also holds for the following messages.
     *
     * @param nodes the IDs of the other nodes that may pass it to its client; empty if they are unknown, or if the leader may do that itself
     */
    public void routeThrough(List<String> nodes) {
        route = nodes;
    }

    List<String> route() {
        return route;
    }
}
