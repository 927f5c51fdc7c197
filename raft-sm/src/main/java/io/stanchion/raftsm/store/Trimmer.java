package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ChangeSet.Trim;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.util.HashMap;
import java.util.Map;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Deletes trimmed messages from RocksDB with range deletes. Each range delete slows down later reads nearby, so small ranges are collected
 * until the next flush, or until {@link SpaceReclaimer} asks for them. Readers never look below a channel's first sequence, so the delay is invisible. Owned by the writer.
 */
final class Trimmer {
    private final Database database;
    private final RunStore runs;
    private final long messagesMin;
    private final Map<Long, Trimmed> trimmed = new HashMap<>();

    /** Everything below {@code deletedBelow} is deleted; everything below {@code first} may be. */
    private record Trimmed(long deletedBelow, long first) {}

    Trimmer(Database database, RunStore runs, long messagesMin) {
        this.database = database;
        this.runs = runs;
        this.messagesMin = messagesMin;
    }

    /** A channel found in the database. What was trimmed before may not have been deleted. */
    void restore(long channelId, long first) {
        if (first > 1) {
            trimmed.put(channelId, new Trimmed(0, first));
        }
    }

    void trim(Trim trim, WriteBatch batch) throws RocksDBException {
        long channelId = trim.channelId();
        if (trim.newFirst() == RunStore.CHANNEL_GONE) {
            trimmed.remove(channelId);
            deleteRange(TableKeys.channelStart(channelId), TableKeys.channelEnd(channelId), batch);
            return;
        }
        Trimmed known = trimmed.getOrDefault(channelId, new Trimmed(0, 1));
        Trimmed now = new Trimmed(known.deletedBelow, trim.newFirst());
        boolean isWorthIt = now.first - Math.max(1, now.deletedBelow) >= messagesMin;
        trimmed.put(channelId, isWorthIt ? delete(channelId, now, batch) : now);
    }

    /** Performs all deferred deletes. */
    void trimAll(WriteBatch batch) throws RocksDBException {
        for (Map.Entry<Long, Trimmed> entry : trimmed.entrySet()) {
            Trimmed known = entry.getValue();
            if (known.first > Math.max(1, known.deletedBelow)) {
                entry.setValue(delete(entry.getKey(), known, batch));
            }
        }
    }

    /** The run that holds the first sequence stays whole. */
    private Trimmed delete(long channelId, Trimmed known, WriteBatch batch) throws RocksDBException {
        Run holding = runs.runAt(channelId, known.first);
        if (holding == null && !runs.isKnown(channelId)) {
            return known; // the channel is gone, and all of it goes together with its row
        }
        long below = holding == null ? known.first : Math.min(known.first, holding.first());
        if (below > known.deletedBelow) {
            deleteRange(TableKeys.run(channelId, known.deletedBelow), TableKeys.run(channelId, below), batch);
        }
        return new Trimmed(Math.max(below, known.deletedBelow), known.first);
    }

    private void deleteRange(byte[] from, byte[] to, WriteBatch batch) throws RocksDBException {
        RangeDeletes.add(batch, database.messages(), from, to);
        batch.deleteRange(database.blobs(), from, to); // blobs are only read forwards
    }
}
