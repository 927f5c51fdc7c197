package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** Walks the written runs of one channel. It pins files and memtables: close it soon. */
final class RunCursor implements AutoCloseable {
    private final RocksDB rocks;
    private final ColumnFamilyHandle blobFamily;
    private final StorageCodec codec;
    private final long channelId;
    private final Slice start;
    private final Slice end;
    private final ReadOptions options;
    private final RocksIterator runs;
    private final @Nullable Snapshot snapshot;
    private final byte[] header = new byte[RunValue.HEADER_LENGTH];

    /** Created for the first blob that is read. Each move of it reads a blob from disk. */
    private @Nullable RocksIterator blobs;

    /** @param snapshot released when this cursor is closed */
    RunCursor(
            RocksDB rocks,
            ColumnFamilyHandle messages,
            ColumnFamilyHandle blobFamily,
            StorageCodec codec,
            long channelId,
            long readaheadBytes,
            @Nullable Snapshot snapshot) {
        this.snapshot = snapshot;
        this.rocks = rocks;
        this.blobFamily = blobFamily;
        this.codec = codec;
        this.channelId = channelId;
        start = new Slice(TableKeys.channelStart(channelId));
        end = new Slice(TableKeys.channelEnd(channelId));
        options = new ReadOptions()
                .setIterateLowerBound(start)
                .setIterateUpperBound(end)
                .setSnapshot(snapshot)
                .setReadaheadSize(readaheadBytes);
        runs = rocks.newIterator(messages, options);
    }

    /** Goes to the run that holds {@code sequence}, or to the first one after it; false if there is none. */
    boolean seek(long sequence) {
        runs.seekForPrev(TableKeys.run(channelId, sequence));
        if (!isValid(runs)) {
            runs.seek(TableKeys.run(channelId, sequence));
            return isValid(runs);
        }
        return run().last() >= sequence || next();
    }

    boolean next() {
        runs.next();
        return isValid(runs);
    }

    private boolean isValid(RocksIterator iterator) {
        if (iterator.isValid()) {
            return true;
        }
        try {
            iterator.status();
            return false;
        } catch (RocksDBException e) {
            throw ReadFailureClassifier.unchecked("can't read the runs of channel " + channelId, e);
        }
    }

    /** Only the header is read. */
    Run run() {
        int length = runs.value(header);
        long first = TableKeys.first(runs.key());
        if (RunStub.isStub(header, length)) {
            return RunStub.header(first, header);
        }
        return length == RunBlobReference.LENGTH
                ? RunBlobReference.read(first, header)
                : codec.header(first, header, length);
    }

    boolean hasBlob() {
        return runs.value(header) == RunBlobReference.LENGTH;
    }

    /** Where the run is in object storage; null if it is local. */
    @Nullable
    ObjectBlock offloaded() {
        return RunStub.isStub(header, runs.value(header)) ? RunStub.block(channelId, runs.value()) : null;
    }

    /**
     * Reads the whole run. Returns null if it is {@link #offloaded}, or if its blob is missing, as it is if the run was trimmed or offloaded
     * after this cursor was opened.
     *
     * @throws io.stanchion.raftsm.store.CorruptMessageException if it is corrupt
     */
    @Nullable
    PutRun read() {
        byte[] key = runs.key();
        byte[] value = runs.value();
        if (RunStub.isStub(value, value.length)) {
            return null;
        } else if (value.length == RunBlobReference.LENGTH) {
            value = blob(key);
        }
        return value == null ? null : codec.read(channelId, TableKeys.first(key), value);
    }

    /** Runs are read in order, so the wanted blob is usually the next one. */
    private byte @Nullable [] blob(byte[] key) {
        RocksIterator iterator = blobs;
        if (iterator == null) {
            iterator = rocks.newIterator(blobFamily, options);
            blobs = iterator;
        } else if (iterator.isValid()) {
            iterator.next();
        }
        if (!isAt(iterator, key)) {
            iterator.seek(key);
        }
        return isAt(iterator, key) ? iterator.value() : null;
    }

    private boolean isAt(RocksIterator iterator, byte[] key) {
        return isValid(iterator) && Arrays.equals(iterator.key(), key);
    }

    @Override
    public void close() {
        if (blobs != null) {
            blobs.close();
        }
        runs.close();
        options.close();
        start.close();
        end.close();
        if (snapshot != null) {
            rocks.releaseSnapshot(snapshot);
        }
    }
}
