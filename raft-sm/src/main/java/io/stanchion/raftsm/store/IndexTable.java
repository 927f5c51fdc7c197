package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;

/** The written rows of the index of streams, in RocksDB. Thread-safe; a {@link #readView} belongs to the thread that has opened it. */
final class IndexTable implements IndexStore {
    private final RocksDB rocks;
    private final ColumnFamilyHandle family;
    private final StorageCodec codec;
    private final Supplier<Lock> use;
    private final long cacheBytesMax;
    private final @Nullable Snapshot snapshot;

    /** Has the snapshot, if there is one. */
    private final @Nullable ReadOptions lookups;

    /** The rows at one moment. It keeps the database open, and its replaced rows on disk: close it soon. */
    final class ReadView implements AutoCloseable {
        private final Lock open = use.get();
        private final Snapshot moment = rocks.getSnapshot();
        private final ReadOptions atMoment = new ReadOptions().setSnapshot(moment);

        IndexStore rows() {
            return new IndexTable(rocks, family, codec, use, cacheBytesMax, moment, atMoment);
        }

        @Override
        public void close() {
            atMoment.close();
            rocks.releaseSnapshot(moment);
            open.unlock();
        }
    }

    /** @param use keeps the database open until the returned lock is unlocked */
    IndexTable(RocksDB rocks, ColumnFamilyHandle family, StorageCodec codec, Supplier<Lock> use, long cacheBytesMax) {
        this(rocks, family, codec, use, cacheBytesMax, null, null);
    }

    private IndexTable(
            RocksDB rocks,
            ColumnFamilyHandle family,
            StorageCodec codec,
            Supplier<Lock> use,
            long cacheBytesMax,
            @Nullable Snapshot snapshot,
            @Nullable ReadOptions lookups) {
        this.rocks = rocks;
        this.family = family;
        this.codec = codec;
        this.use = use;
        this.cacheBytesMax = cacheBytesMax;
        this.snapshot = snapshot;
        this.lookups = lookups;
    }

    @Override
    public long cacheBytesMax() {
        return cacheBytesMax;
    }

    public ColumnFamilyHandle family() {
        return family;
    }

    ReadView readView() {
        return new ReadView();
    }

    public void write(StreamRowCache.Writes writes, WriteBatch batch) throws RocksDBException {
        for (Entry row : writes.rows()) {
            byte[] key = row.key().bytes();
            ByteString value = row.value();
            if (value == null) {
                batch.delete(family, key);
            } else {
                batch.put(family, key, codec.indexValue(key, value));
            }
        }
        for (long space : writes.droppedSpaces()) {
            RangeDeletes.add(
                    batch,
                    family,
                    IndexKey.startOf(space).bytes(),
                    IndexKey.startOf(space + 1).bytes());
        }
    }

    @Override
    public @Nullable ByteString get(IndexKey key) {
        Lock open = use.get();
        try {
            byte[] value = lookups == null ? rocks.get(family, key.bytes()) : rocks.get(family, lookups, key.bytes());
            return value == null ? null : codec.readIndexValue(key.bytes(), value);
        } catch (RocksDBException e) {
            throw ReadFailureClassifier.unchecked("can't read the index of streams", e);
        } finally {
            open.unlock();
        }
    }

    @Override
    public List<Entry> scan(IndexKey from, IndexKey to, Order order, int max, LongConsumer onDeleted) {
        Lock open = use.get();
        try (Slice start = new Slice(from.bytes());
                Slice end = new Slice(to.bytes());
                ReadOptions options = new ReadOptions()
                        .setSnapshot(snapshot)
                        .setIterateLowerBound(start)
                        .setIterateUpperBound(end);
                RocksIterator rows = rocks.newIterator(family, options);
                PerfContext ofThread = rocks.getPerfContext()) {
            rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
            long before = ofThread.getInternalDeleteSkippedCount();
            List<Entry> found = read(rows, order, max);
            onDeleted.accept(ofThread.getInternalDeleteSkippedCount() - before);
            return found;
        } catch (RocksDBException e) {
            throw ReadFailureClassifier.unchecked("can't read the index of streams", e);
        } finally {
            open.unlock();
        }
    }

    /** Never steps beyond the last wanted row, because many deleted rows may follow it. */
    private List<Entry> read(RocksIterator rows, Order order, int max) throws RocksDBException {
        boolean isAscending = order == Order.ASCENDING;
        Runnable move = isAscending ? rows::seekToFirst : rows::seekToLast;
        List<Entry> found = new ArrayList<>();
        while (found.size() < max) {
            move.run();
            if (!rows.isValid()) {
                rows.status();
                break;
            }
            byte[] key = rows.key();
            found.add(new Entry(IndexKey.wrap(key), codec.readIndexValue(key, rows.value())));
            move = isAscending ? rows::next : rows::prev;
        }
        return found;
    }

    @Override
    public ByteString keyOf(ByteString name, int start, int end) {
        return codec.indexKey(name, start, end);
    }

    @Override
    public boolean hashesNames() {
        return codec.hashesNames();
    }
}
