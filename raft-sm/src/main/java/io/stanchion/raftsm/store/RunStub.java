package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.nio.ByteBuffer;

/**
 * The value of the messages table for a run that is in object storage: timestamp (8 bytes), negated count (4), size of the records (4), and
 * its {@link ObjectBlock}. The runs of a block repeat the same bytes, which RocksDB compresses.
 */
final class RunStub {
    private static final int LENGTH = RunValue.HEADER_LENGTH + 5 * Long.BYTES + 3 * Integer.BYTES;

    private RunStub() {}

    /** @param header a value of the messages table, at least as far as {@link RunValue#HEADER_LENGTH} */
    static boolean isStub(byte[] header, int valueLength) {
        return valueLength == LENGTH && header[Long.BYTES] < 0;
    }

    static byte[] of(Run run, ObjectBlock block) {
        return ByteBuffer.allocate(LENGTH)
                .putLong(run.timestampNanos())
                .putInt(-run.count())
                .putInt(run.bytes())
                .putLong(block.object().owner())
                .putLong(block.object().term())
                .putLong(block.object().number())
                .putLong(block.first())
                .putLong(block.last())
                .putInt(block.offset())
                .putInt(block.length())
                .putInt(block.checksum())
                .array();
    }

    static Run header(long first, byte[] header) {
        Run negated = RunBlobReference.read(first, header);
        return new Run(first, -negated.count(), negated.timestampNanos(), negated.bytes());
    }

    static ObjectBlock block(long channelId, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value).position(RunValue.HEADER_LENGTH);
        ObjectId object = new ObjectId(in.getLong(), in.getLong(), in.getLong());
        return new ObjectBlock(object, channelId, in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getInt());
    }
}
