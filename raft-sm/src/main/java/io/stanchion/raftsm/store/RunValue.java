package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * A run as a value of the messages table: timestamp (8 bytes), count (4), checksum (4), then the records as they came.
 *
 * <p>The checksum covers the key too: a run that turns up under another key is as bad as a changed one.
 */
final class RunValue {
    static final int HEADER_LENGTH = Long.BYTES + Integer.BYTES + Integer.BYTES;

    private static final int CHECKSUM_AT = Long.BYTES + Integer.BYTES;

    /** A run of the record that replaces a removed message of a stream. No record of a message begins with a zero. */
    private static final ByteString REMOVED = RunRecordCursor.of(ByteString.copyFrom(new byte[1]));

    private RunValue() {}

    static int length(PutRun run) {
        return HEADER_LENGTH + run.records().size();
    }

    /** Writes {@link #length} bytes and leaves the buffer ready to be read. */
    static void write(PutRun run, ByteBuffer to) {
        to.clear().putLong(run.timestampNanos()).putInt(run.count()).putInt(0);
        run.records().copyTo(to);
        to.flip();
        to.putInt(CHECKSUM_AT, checksum(run.channelId(), run.first(), to));
    }

    static Run header(long first, byte[] header, int valueLength) {
        ByteBuffer in = ByteBuffer.wrap(header);
        long timestampNanos = in.getLong();
        return new Run(first, in.getInt(), timestampNanos, valueLength - HEADER_LENGTH);
    }

    /** @throws CorruptMessageException if the checksum does not match */
    static PutRun read(long channelId, long first, byte[] value) {
        if (value.length < HEADER_LENGTH) {
            throw new CorruptMessageException(
                    describeLocation(channelId, first) + " has only " + value.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        int stored = in.getInt(CHECKSUM_AT);
        if (checksum(channelId, first, in) != stored) {
            throw new CorruptMessageException(describeLocation(channelId, first) + " does not match its checksum");
        }
        ByteString records = UnsafeByteOperations.unsafeWrap(value, HEADER_LENGTH, value.length - HEADER_LENGTH);
        return new PutRun(channelId, first, in.getInt(Long.BYTES), in.getLong(0), records);
    }

    private static int checksum(long channelId, long first, ByteBuffer value) {
        CRC32C crc = new CRC32C();
        crc.update(TableKeys.run(channelId, first));
        crc.update(value.duplicate().limit(CHECKSUM_AT));
        crc.update(value.duplicate().position(HEADER_LENGTH));
        return (int) crc.getValue();
    }

    /** Hands the messages {@code from..to} of a run to the sink, as far as the run has them. */
    static void forEach(PutRun run, long from, long to, MessageReader.Sink sink) {
        ByteString records = run.records();
        long end = Math.min(to, run.first() + run.count() - 1);
        RunRecordCursor walk = new RunRecordCursor(records);
        for (long sequence = run.first(); sequence <= end; sequence++) {
            if (!walk.next()) {
                throw endsEarly(run, sequence);
            }
            if (sequence >= from) {
                sink.onMessage(sequence, run.timestampNanos(), records.substring(walk.start(), walk.end()));
            }
        }
    }

    /** Whether this record of a stream stands for a message that {@link #keepOnly} has removed. */
    static boolean isRemoved(ByteString record) {
        return record.size() == 1 && record.byteAt(0) == 0;
    }

    /** The same run without the bytes of the messages at other offsets. The kept messages have the same sequences. */
    static PutRun keepOnly(PutRun run, BitSet kept) {
        ByteString records = run.records();
        ByteBuffer rest = ByteBuffer.allocate(records.size() + run.count());
        RunRecordCursor walk = new RunRecordCursor(records);
        for (int offset = 0; offset < run.count(); offset++) {
            int start = walk.end();
            if (!walk.next()) {
                throw endsEarly(run, run.first() + offset);
            }
            (kept.get(offset) ? records.substring(start, walk.end()) : REMOVED).copyTo(rest);
        }
        return new PutRun(
                run.channelId(),
                run.first(),
                run.count(),
                run.timestampNanos(),
                UnsafeByteOperations.unsafeWrap(rest.array(), 0, rest.position()));
    }

    private static CorruptMessageException endsEarly(PutRun run, long sequence) {
        return new CorruptMessageException(describeLocation(run.channelId(), run.first()) + " ends before message "
                + sequence + " of " + run.count());
    }

    static String describeLocation(long channelId, long first) {
        return "the run of channel " + channelId + " at " + first;
    }
}
