package io.stanchion.proto;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Steps through the records of a stream's run without copying them. Not thread-safe.
 *
 * <p>A record has the fields 3 (reply) and 4 (data) of pb.MsgProto, as in a channel of NATS Streaming. Behind them are the subject and the
 * header block, under field numbers that pb.MsgProto does not use. An absent field is empty.
 */
public final class StreamRecordCursor {
    public static final byte DATA_TAG = 4 << 3 | 2;
    public static final byte SUBJECT_TAG = 14 << 3 | 2;
    public static final byte HEADERS_TAG = 15 << 3 | 2;

    private static final byte REPLY_TAG = 3 << 3 | 2;
    private static final int LENGTH_BITS_MAX = 28;

    /** A header block must not exceed 64 KB. */
    private static final int REPLY_BYTES_MAX = 32 << 10;

    private static final ByteString REPLY_HEADER = ByteString.copyFromUtf8("NATS/1.0\r\nStan-Reply: ");
    private static final ByteString END_OF_HEADERS = ByteString.copyFromUtf8("\r\n\r\n");

    private final ByteString bytes;
    private final RunRecordCursor records;
    private int position;
    private int replyStart;
    private int replyBytes;
    private int subjectStart;
    private int subjectBytes;
    private int headersStart;
    private int headersBytes;
    private int dataStart;
    private int dataBytes;

    /** The parts of one message. They are slices of its record. The subject is empty if NATS Streaming has stored it in a channel. */
    public record Fields(ByteString subject, ByteString headers, ByteString data) {}

    public StreamRecordCursor(ByteString run) {
        bytes = run;
        records = new RunRecordCursor(run);
    }

    /** The size of the record that {@link #of} returns. */
    public static int length(int subjectBytes, int headersBytes, int dataBytes) {
        return fieldLength(dataBytes) + fieldLength(subjectBytes) + fieldLength(headersBytes);
    }

    private static int fieldLength(int bytes) {
        return bytes == 0 ? 0 : 1 + Varints.size(bytes) + bytes;
    }

    /** A record without its length, see {@link RunRecordCursor#of}. */
    public static ByteString of(ByteString subject, ByteString headers, ByteString data) {
        return ByteString.copyFrom(
                List.of(field(DATA_TAG, data), field(SUBJECT_TAG, subject), field(HEADERS_TAG, headers)));
    }

    private static ByteString field(byte tag, ByteString value) {
        return value.isEmpty() ? value : ByteString.copyFrom(new byte[] {tag}).concat(RunRecordCursor.of(value));
    }

    /**
     * Decodes a stored record without its length, or the {@link LargeMessageReference#reply} of a large message.
     *
     * @throws IllegalArgumentException if it is malformed; a record that was applied never is
     */
    public static Fields parse(ByteString record) {
        StreamRecordCursor one = new StreamRecordCursor(record);
        if (!one.readFields(0, record.size())) {
            throw new IllegalArgumentException("a malformed record of " + record.size() + " bytes");
        }
        return new Fields(
                one.subject(),
                one.replyBytes > 0
                        ? one.replyAsHeaders()
                        : record.substring(one.headersStart, one.headersStart + one.headersBytes),
                record.substring(one.dataStart, one.dataStart + one.dataBytes));
    }

    /** Only a message of NATS Streaming has a reply subject, and it has no headers. The subject can be any bytes. */
    private ByteString replyAsHeaders() {
        byte[] reply = bytes.substring(replyStart, replyStart + Math.min(replyBytes, REPLY_BYTES_MAX))
                .toByteArray();
        for (int i = 0; i < reply.length; i++) {
            reply[i] = reply[i] == '\r' || reply[i] == '\n' ? (byte) ' ' : reply[i];
        }
        return ByteString.copyFrom(List.of(REPLY_HEADER, ByteString.copyFrom(reply), END_OF_HEADERS));
    }

    /** Adds a subject to each record in a run of NATS Streaming, so that a stream can store it. */
    public static ByteString withSubject(ByteString run, ByteString subject) {
        ByteString field = field(SUBJECT_TAG, subject);
        List<ByteString> parts = new ArrayList<>();
        for (RunRecordCursor walk = new RunRecordCursor(run); walk.next(); ) {
            parts.add(RunRecordCursor.of(run.substring(walk.start(), walk.end()).concat(field)));
        }
        return UnsafeByteOperations.unsafeWrap(ByteString.copyFrom(parts).toByteArray());
    }

    /**
     * The fields 3 and 4 of a stored record, which are all that NATS Streaming may show. Accepts the same records as {@link #parse}.
     * Allocates nothing if there are no other fields.
     */
    public static ByteString withoutStreamFields(ByteString record) {
        int end = 0;
        while (end < record.size() && (record.byteAt(end) == REPLY_TAG || record.byteAt(end) == DATA_TAG)) {
            int length = 0;
            int shift = 0;
            byte b;
            do {
                b = ++end < record.size() ? record.byteAt(end) : 0;
                length |= (b & 0x7f) << shift;
                shift += 7;
            } while (b < 0);
            end += 1 + length;
        }
        return end < record.size() && record.byteAt(end) == SUBJECT_TAG ? record.substring(0, end) : record;
    }

    /** Whether a run is one valid record, which may be a {@link LargeMessageReference}. */
    public static boolean isOneMessage(ByteString run) {
        StreamRecordCursor walk = new StreamRecordCursor(run);
        return walk.next() && walk.subjectBytes > 0 && walk.end() == run.size();
    }

    /** The subject of the first record of a run. */
    public static ByteString firstSubject(ByteString run) {
        StreamRecordCursor walk = new StreamRecordCursor(run);
        return walk.next() ? walk.subject() : ByteString.EMPTY;
    }

    /** Returns the number of records in a run; -1 if one is malformed or has no subject. */
    public static int count(ByteString run) {
        StreamRecordCursor walk = new StreamRecordCursor(run);
        int count = 0;
        while (walk.end() < run.size()) {
            if (!walk.records.next() || !walk.readFields(walk.records.start(), walk.end()) || walk.subjectBytes == 0) {
                return -1;
            }
            count++;
        }
        return count;
    }

    /** Steps to the next record, which may be a {@link LargeMessageReference}. Returns false if there is none, or if it is malformed. */
    public boolean next() {
        if (!records.next()) {
            return false;
        }
        if (readFields(records.start(), end())) {
            return true;
        }
        LargeMessageReference large = parseLarge();
        if (large == null || !readFields(end() - large.reply().size(), end())) {
            return false;
        }
        dataBytes = large.dataBytes();
        return true;
    }

    private boolean readFields(int start, int end) {
        subjectStart = start;
        headersStart = start;
        dataStart = start;
        replyBytes = 0;
        subjectBytes = 0;
        headersBytes = 0;
        dataBytes = 0;
        position = start;
        while (position < end) {
            byte tag = bytes.byteAt(position++);
            int length = readLength(end);
            if (length < 0 || length > end - position) {
                return false;
            } else if (tag == DATA_TAG) {
                dataStart = position;
                dataBytes = length;
            } else if (tag == SUBJECT_TAG) {
                subjectStart = position;
                subjectBytes = length;
            } else if (tag == HEADERS_TAG) {
                headersStart = position;
                headersBytes = length;
            } else if (tag == REPLY_TAG) {
                replyStart = position;
                replyBytes = length;
            } else {
                return false;
            }
            position += length;
        }
        return true;
    }

    private int readLength(int end) {
        int length = 0;
        for (int shift = 0; position < end && shift < LENGTH_BITS_MAX; shift += 7) {
            byte b = bytes.byteAt(position++);
            length |= (b & 0x7f) << shift;
            if (b >= 0) {
                return length;
            }
        }
        return -1;
    }

    /** Where the present record ends and the next one's length begins; 0 before the first. */
    public int end() {
        return records.end();
    }

    /** A slice of the run. */
    public ByteString subject() {
        return bytes.substring(subjectStart, subjectStart + subjectBytes);
    }

    /** Whether the present record has this subject. Allocates nothing. */
    public boolean hasSubject(@Nullable ByteString subject) {
        if (subject == null || subject.size() != subjectBytes) {
            return false;
        }
        for (int i = subjectBytes - 1; i >= 0; i--) { // the subjects of a stream differ at their ends
            if (subject.byteAt(i) != bytes.byteAt(subjectStart + i)) {
                return false;
            }
        }
        return true;
    }

    /** A slice of the run. */
    public ByteString headers() {
        return bytes.substring(headersStart, headersStart + headersBytes);
    }

    /** A slice of the run; empty for a large message. */
    public ByteString inlineData() {
        return parseLarge() != null ? ByteString.EMPTY : bytes.substring(dataStart, dataStart + dataBytes);
    }

    private @Nullable LargeMessageReference parseLarge() {
        return LargeMessageReference.tryParse(bytes.substring(records.start(), end()));
    }

    public int headersBytes() {
        return headersBytes;
    }

    public int dataBytes() {
        return dataBytes;
    }

    /** Whether the data of the present record is stored in chunks, or must be. */
    public boolean isLarge() {
        return dataBytes > LargeMessageReference.INLINE_BYTES_MAX;
    }
}
