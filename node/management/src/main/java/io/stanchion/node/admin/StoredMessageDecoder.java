package io.stanchion.node.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.admin.StoredMessage;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.store.MessageReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Decodes the messages for one reply, until the reply is full. Of a large message it reads only the chunks that are asked for. */
final class StoredMessageDecoder implements MessageReader.ReferenceSink {
    private static final int REPLY_BYTES_MAX = 4 << 20;
    private static final int PART_BYTES_MAX = LargeMessageReference.INLINE_BYTES_MAX;

    private final MessageReader reader;
    private final Consumer<StoredMessage> sink;
    private final long start;
    private final long end;
    private long bytes;
    private int messages;

    /**
     * @param offset the bytes to leave out at the beginning of each message; unsigned
     * @param length the bytes to keep of each message; unsigned, and 0 for the maximum
     */
    StoredMessageDecoder(MessageReader reader, int offset, int length, Consumer<StoredMessage> sink) {
        this.reader = reader;
        this.sink = sink;
        this.start = Integer.toUnsignedLong(offset);
        this.end = start + (length <= 0 ? PART_BYTES_MAX : Math.min(length, PART_BYTES_MAX));
    }

    int messages() {
        return messages;
    }

    boolean isFull() {
        return bytes >= REPLY_BYTES_MAX;
    }

    @Override
    public void onMessage(long sequence, long timestampNanos, ByteString record) {
        if (!isFull()) {
            StoredMessage.Builder message = messageOf(sequence, timestampNanos, record);
            add(message.setSize(message.getData().size()).setData(part(message.getData(), 0)));
        }
    }

    @Override
    public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
        if (isFull()) {
            return;
        }
        List<ByteString> parts = new ArrayList<>();
        reader.read(
                record.dataId(),
                start / LargeMessageUpload.CHUNK_BYTES + 1,
                (end - 1) / LargeMessageUpload.CHUNK_BYTES + 1,
                (number, nanos, chunk) -> parts.add(part(chunk, (number - 1) * LargeMessageUpload.CHUNK_BYTES)));
        ByteString data = ByteString.copyFrom(parts);
        boolean isDeleted = data.size() < Math.min(end, record.dataBytes()) - start;
        if (!isDeleted) {
            add(messageOf(sequence, timestampNanos, record.reply())
                    .setSize(record.dataBytes())
                    .setData(data));
        }
    }

    /** The bytes that were asked for, of those that begin at {@code offset} in the data. A copy, so that a preview does not retain its message. */
    private ByteString part(ByteString data, long offset) {
        int to = (int) Math.min(end - offset, data.size());
        ByteString part = data.substring((int) Math.min(Math.max(0, start - offset), to), to);
        return part.size() == data.size() ? data : copyOf(part);
    }

    private static ByteString copyOf(ByteString slice) {
        return ByteString.copyFrom(slice.asReadOnlyByteBuffer());
    }

    private void add(StoredMessage.Builder decoded) {
        StoredMessage message = decoded.build();
        bytes += message.getSerializedSize();
        messages++;
        sink.accept(message);
    }

    private static StoredMessage.Builder messageOf(long sequence, long timestampNanos, ByteString record) {
        ByteString ofChannel = StreamRecordCursor.withoutStreamFields(record);
        MsgProto stored = parse(ofChannel);
        StoredMessage.Builder message = StoredMessage.newBuilder()
                .setSequence(sequence)
                .setTimeMillis(TimeUnit.NANOSECONDS.toMillis(timestampNanos))
                .setTimeNanos(timestampNanos)
                .setReply(stored.getReply())
                .setData(stored.getData());
        if (ofChannel.size() < record.size()) {
            StreamRecordCursor.Fields fields = StreamRecordCursor.parse(record);
            message.setSubject(fields.subject().toStringUtf8()).setHeaders(copyOf(fields.headers()));
        }
        return message;
    }

    private static MsgProto parse(ByteString record) {
        try {
            return MsgProto.parseFrom(record);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
