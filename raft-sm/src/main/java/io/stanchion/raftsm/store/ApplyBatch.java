package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** The changes of one or more consecutive entries, with the position of the last one. Written atomically. */
record ApplyBatch(
        List<PutRun> runs,
        List<ObjectBlock> offloaded,
        List<ChangeSet.Holes> holes,
        List<ChangeSet.Trim> trims,
        List<ChangeSet.Row> rows,
        StreamRowCache.Writes index,
        LogPosition position) {
    private record RunKey(long channelId, long first) {}

    /** Puts everything into a WriteBatch, in the order that the model asks for. */
    void writeTo(WriteBatch batch, Database database, Trimmer trimmer, RunBuffer buffer) throws RocksDBException {
        for (ObjectBlock block : offloaded) {
            writeStubs(block, batch, database);
        }
        writeRuns(batch, database, buffer);
        for (ChangeSet.Trim trim : trims) {
            trimmer.trim(trim, batch);
        }
        for (ChangeSet.Row row : rows) {
            ByteString value = row.value();
            byte[] key = database.codec().key(row.table(), row.key());
            if (value == null) {
                batch.delete(database.family(row.table()), key);
            } else {
                batch.put(
                        database.family(row.table()), key, database.codec().value(row.table(), key, row.key(), value));
            }
        }
        database.index().write(index, batch);
        batch.put(database.family(ChangeSet.Table.META), TableKeys.POSITION, position(position));
    }

    /** Replaces the written runs of a block. Comes first in the batch, so that it cannot bring back a run that the batch deletes. */
    private static void writeStubs(ObjectBlock block, WriteBatch batch, Database database) throws RocksDBException {
        Lock open = database.use();
        try (RunCursor cursor = database.cursor(block.channelId(), 0)) {
            for (boolean more = cursor.seek(block.first()); more; more = cursor.next()) {
                Run run = cursor.run();
                if (run.first() > block.last()) {
                    break;
                }
                byte[] key = TableKeys.run(block.channelId(), run.first());
                batch.put(database.messages(), key, RunStub.of(run, block));
                if (cursor.hasBlob()) {
                    batch.delete(database.blobs(), key);
                } else {
                    database.replacedBytes().addAndGet(run.bytes());
                }
            }
        } finally {
            open.unlock();
        }
    }

    private static @Nullable ObjectBlock blockOf(long channelId, long first, Map<Long, List<ObjectBlock>> blocks) {
        if (!blocks.isEmpty()) {
            for (ObjectBlock block : blocks.getOrDefault(channelId, List.of())) {
                if (block.first() <= first && first <= block.last()) {
                    return block;
                }
            }
        }
        return null;
    }

    /** A new run that has holes already is written without them. An offloaded run is never rewritten. */
    private void writeRuns(WriteBatch batch, Database database, RunBuffer buffer) throws RocksDBException {
        Map<Long, List<ObjectBlock>> blocks = offloaded.stream().collect(Collectors.groupingBy(ObjectBlock::channelId));
        Map<RunKey, BitSet> shrunk = new LinkedHashMap<>();
        holes.forEach(run -> shrunk.put(new RunKey(run.channelId(), run.first()), run.kept()));
        for (PutRun run : runs) {
            BitSet kept = shrunk.isEmpty() ? null : shrunk.remove(new RunKey(run.channelId(), run.first()));
            ObjectBlock block = blockOf(run.channelId(), run.first(), blocks);
            if (block != null && (kept == null || !kept.isEmpty())) {
                batch.put(
                        database.messages(),
                        TableKeys.run(run.channelId(), run.first()),
                        RunStub.of(RunStore.summary(run), block));
            } else if (kept == null) {
                buffer.put(run, database, batch);
            } else if (!kept.isEmpty()) {
                buffer.put(RunValue.keepOnly(run, kept), database, batch);
            }
        }
        for (Map.Entry<RunKey, BitSet> written : shrunk.entrySet()) {
            RunKey run = written.getKey();
            byte[] key = TableKeys.run(run.channelId, run.first);
            batch.delete(database.blobs(), key); // the rest may be too small for a blob
            if (written.getValue().isEmpty()) {
                batch.delete(database.messages(), key);
            } else if (blockOf(run.channelId, run.first, blocks) == null) {
                PutRun local = database.readRun(run.channelId, run.first);
                if (local != null) {
                    buffer.put(RunValue.keepOnly(local, written.getValue()), database, batch);
                }
            }
        }
    }

    private static byte[] position(LogPosition position) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(position.term())
                .putLong(position.index())
                .array();
    }

    /**
     * Direct memory in which runs are encoded, so that native code reads them without another copy. Grows to the size of the largest run.
     */
    static final class RunBuffer {
        private final ByteBuffer key = ByteBuffer.allocateDirect(TableKeys.RUN_LENGTH);
        private ByteBuffer value = ByteBuffer.allocateDirect(64 << 10);

        private void put(PutRun run, Database database, WriteBatch batch) throws RocksDBException {
            int length = database.codec().length(run);
            if (value.capacity() < length) {
                value = ByteBuffer.allocateDirect(Math.max(length, value.capacity() * 2));
            }
            database.codec().write(run, value);
            key.clear().putLong(run.channelId()).putLong(run.first()).flip();
            if (length >= ColumnFamilies.BLOB_BYTES_MIN) {
                batch.put(database.blobs(), key, value);
                key.rewind();
                RunBlobReference.write(run, value);
            }
            batch.put(database.messages(), key, value);
        }
    }
}
