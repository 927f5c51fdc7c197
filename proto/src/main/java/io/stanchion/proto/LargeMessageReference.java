package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The record that a channel stores for a large message. It refers to the data, whose chunks are stored like the messages of a channel of their
 * own, with the sequences 1, 2, and so on.
 *
 * <p>Encoding: a byte that is no protobuf tag, the ID (8 bytes), the size (4), then the reply.
 *
 * @param dataId used in place of a channel ID to read the chunks
 * @param dataBytes the size of all chunks together
 * @param reply field 3 of pb.MsgProto with its tag; empty if the message has none
 */
public record LargeMessageReference(long dataId, int dataBytes, ByteString reply) {
    /** A message with more data is large. It is also the limit for the reply subject of any message. */
    public static final int INLINE_BYTES_MAX = 1 << 20;

    /** The most data that a message can have. */
    public static final int DATA_BYTES_MAX = 64 << 20;

    /** The IDs of chunked data begin here, above those of all channels. */
    public static final long DATA_ID_MIN = 1L << 62;

    private static final long DATA_ID_MAX = DATA_ID_MIN + (1L << 48);
    private static final byte MARK = 7;
    private static final int HEAD_BYTES = 1 + Long.BYTES + Integer.BYTES;
    private static final byte DATA_TAG = 4 << 3 | 2;

    /** Decodes a record without its length. Returns null for the record of an ordinary message. */
    public static @Nullable LargeMessageReference tryParse(ByteString record) {
        if (record.size() < HEAD_BYTES || record.byteAt(0) != MARK) {
            return null;
        }
        ByteBuffer head = record.substring(1, HEAD_BYTES).asReadOnlyByteBuffer();
        LargeMessageReference parsed =
                new LargeMessageReference(head.getLong(), head.getInt(), record.substring(HEAD_BYTES));
        boolean isValid = parsed.dataId >= DATA_ID_MIN
                && parsed.dataId <= DATA_ID_MAX
                && parsed.dataBytes >= 0
                && parsed.dataBytes <= DATA_BYTES_MAX;
        return isValid ? parsed : null;
    }

    /** As {@link #tryParse}, for the first record of a run. */
    public static @Nullable LargeMessageReference tryParseRun(ByteString records) {
        return tryParse(RunRecordCursor.first(records));
    }

    /** This record as a run of one message. */
    public ByteString toRun() {
        ByteBuffer head =
                ByteBuffer.allocate(HEAD_BYTES).put(MARK).putLong(dataId).putInt(dataBytes);
        return RunRecordCursor.of(ByteString.copyFrom(head.flip()).concat(reply));
    }

    /** The bytes that precede the data in an ordinary record of this message. */
    public ByteString prefix() {
        byte[] dataHead = new byte[1 + Varints.size(dataBytes)];
        dataHead[0] = DATA_TAG;
        Varints.write(dataBytes, dataHead, 1);
        return StreamRecordCursor.withoutStreamFields(reply).concat(ByteString.copyFrom(dataHead));
    }

    /** The bytes that follow the data: the subject and the headers of a message of JetStream. */
    public ByteString suffix() {
        return reply.substring(StreamRecordCursor.withoutStreamFields(reply).size());
    }
}
