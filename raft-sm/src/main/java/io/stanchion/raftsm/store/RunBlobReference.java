package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.nio.ByteBuffer;

/**
 * The value of the messages table for a run that is stored as a blob: timestamp (8 bytes), count (4), size of the records (4). Trimming and
 * the search by time need nothing else, so apply never reads a blob. The value of a whole run is always longer.
 */
final class RunBlobReference {
    static final int LENGTH = RunValue.HEADER_LENGTH;

    private RunBlobReference() {}

    /** Writes {@link #LENGTH} bytes and leaves the buffer ready to be read. */
    static void write(PutRun run, ByteBuffer to) {
        to.clear()
                .putLong(run.timestampNanos())
                .putInt(run.count())
                .putInt(run.records().size())
                .flip();
    }

    static Run read(long first, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        long timestampNanos = in.getLong();
        int count = in.getInt();
        return new Run(first, count, timestampNanos, in.getInt());
    }
}
