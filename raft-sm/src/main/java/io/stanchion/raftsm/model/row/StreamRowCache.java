package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.IndexRow.Decoder;
import io.stanchion.raftsm.model.row.IndexStore.Entry;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all streams that are not kept on the heap. A read passes a bounded cache of decoded rows, the changes since the last drain, the
 * changes that the store may still be writing, and then the store. Its result depends on none of these layers, so it is the same on all replicas.
 *
 * <p>Owned by the apply thread, or by a reader that blocks apply. A {@link #readView} is owned by its reader.
 */
public final class StreamRowCache {
    /** An entry of the cache, the row, and the object and array of its key. */
    private static final int ROW_OVERHEAD_BYTES = 160;

    private final IndexStore store;
    private final Fingerprint fingerprint;
    private final boolean isCaching;
    private final SparseKeyRangeCache sparse = new SparseKeyRangeCache();
    private final IndexRowWriter writer = new IndexRowWriter();

    /** The least recently used row first. Changed rows are always here. */
    private final Map<IndexKey, IndexRow> cache = new LinkedHashMap<>(16, 0.75f, true);

    private final List<IndexRow> changed = new ArrayList<>();
    private final List<Long> dropped = new ArrayList<>();
    private WriteBuffer drained;
    private WriteBuffer undrained;
    private long cacheBytes;

    /** What the store must write: the rows, and then the deletion of all rows of the dropped spaces. */
    public record Writes(List<Entry> rows, List<Long> droppedSpaces) {
        public static final Writes NONE = new Writes(List.of(), List.of());
    }

    public StreamRowCache(IndexStore store, Fingerprint fingerprint) {
        this(store, fingerprint, true);
    }

    private StreamRowCache(IndexStore store, Fingerprint fingerprint, boolean isCaching) {
        this.store = store;
        this.fingerprint = fingerprint;
        this.isCaching = isCaching;
        drained = new WriteBuffer(store);
        undrained = new WriteBuffer(drained);
    }

    /**
     * Returns an index that has the present rows of one space, whatever happens to this one later. It must not be changed.
     *
     * @param written a read view of the store, taken since the last drain
     */
    public StreamRowCache readView(IndexSpace space, IndexStore written) {
        commit();
        return new StreamRowCache(undrained.copy(space, drained.copy(space, written)), new Fingerprint(), false);
    }

    /** See {@link IndexStore#keyOf}. */
    public ByteString keyOf(ByteString name, int start, int end) {
        return store.keyOf(name, start, end);
    }

    /** See {@link IndexStore#hashesNames}. */
    public boolean hashesNames() {
        return store.hashesNames();
    }

    public <R extends IndexRow> @Nullable R get(IndexSpace space, IndexKey key, Decoder<R> decoder) {
        R cached = cached(key);
        if (cached != null) {
            return cached;
        }
        ByteString value = undrained.get(key);
        return value == null ? null : load(space, key, value, decoder);
    }

    /** Reads a row that {@link #putUncached} has written. */
    public <R extends IndexRow> @Nullable R getUncached(IndexSpace space, IndexKey key, Decoder<R> decoder) {
        ByteString value = undrained.get(key);
        if (value == null) {
            return null;
        }
        R row = decoder.decode(space, key, new IndexRowReader(value));
        row.counted = fingerprintOf(key, value);
        return row;
    }

    /**
     * Writes a row that is unlikely to be read again, so that it does not evict others from the cache. Its space may only be used with this
     * method, {@link #getUncached} and {@link #drop}.
     *
     * @param row the result of {@link #getUncached} if the key exists
     */
    public void putUncached(IndexRow row) {
        undrained.putUnsorted(row.key, encode(row));
    }

    /** See {@link IndexStore#scan}. The rows must not be changed: they are not cached, so that a long scan takes little memory. */
    public <R extends IndexRow> List<R> scan(
            IndexSpace space, IndexKey from, IndexKey to, Order order, int max, Decoder<R> decoder) {
        List<R> rows = new ArrayList<>();
        for (Entry entry : sparse.scan(undrained, new KeyRange(from, to, order), max)) {
            R cached = cached(entry.key());
            rows.add(
                    cached != null
                            ? cached
                            : decoder.decode(
                                    space, entry.key(), new IndexRowReader(Objects.requireNonNull(entry.value()))));
        }
        return rows;
    }

    /** The first row of a range, which may be changed; null if there is none. */
    public <R extends IndexRow> @Nullable R first(
            IndexSpace space, IndexKey from, IndexKey to, Order order, Decoder<R> decoder) {
        List<Entry> found = sparse.scan(undrained, new KeyRange(from, to, order), 1);
        if (found.isEmpty()) {
            return null;
        }
        Entry entry = found.get(0);
        R cached = cached(entry.key());
        return cached != null ? cached : load(space, entry.key(), Objects.requireNonNull(entry.value()), decoder);
    }

    /** Never reads the store. Returns null if the row does not exist, or is not in the cache. */
    public @Nullable IndexRow getIfCached(IndexKey key) {
        return cache.get(key);
    }

    // The kind in a key determines the class of its row.
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private <R extends IndexRow> @Nullable R cached(IndexKey key) {
        return (R) cache.get(key);
    }

    private <R extends IndexRow> R load(IndexSpace space, IndexKey key, ByteString value, Decoder<R> decoder) {
        R row = decoder.decode(space, key, new IndexRowReader(value));
        if (isCaching) {
            row.counted = fingerprintOf(key, value);
            cache.put(key, row);
            measure(row);
        }
        return row;
    }

    /** Leaves out the key, which depends on the encryption. */
    private long fingerprintOf(IndexKey key, ByteString value) {
        return fingerprint.next(key.kind(), 0, 0, 0, value);
    }

    private void measure(IndexRow row) {
        int bytes = ROW_OVERHEAD_BYTES + row.key.bytes().length + row.heapBytes();
        cacheBytes += bytes - row.cachedBytes;
        row.cachedBytes = bytes;
    }

    /** Adds a row whose key does not exist. */
    public void add(IndexRow row) {
        cache.put(row.key, row);
        sparse.onAdded(row.key);
        undrained.add(row.key, ByteString.EMPTY); // the commit sets the value
        changed(row);
    }

    /** Adds a row whose key does not exist, and that is only read with {@link #scan}. It takes no room in the cache. */
    public void addImmutable(IndexRow row) {
        sparse.onAdded(row.key);
        undrained.add(row.key, encode(row));
    }

    /** Removes a row of {@link #addImmutable} without reading it. The caller builds a new object with the same content. */
    public void removeImmutable(IndexRow equal) {
        equal.encode(writer);
        equal.counted = fingerprintOf(equal.key, writer.finish());
        remove(equal);
    }

    public void changed(IndexRow row) {
        if (!row.isChanged) {
            row.isChanged = true;
            changed.add(row);
        }
    }

    public void remove(IndexRow row) {
        row.isRemoved = true;
        row.space.digest -= row.counted;
        cache.remove(row.key);
        cacheBytes -= row.cachedBytes;
        sparse.onRemoved(row.key);
        undrained.delete(row.key);
    }

    /** Deletes all rows of a space, which must not be used again. */
    public void drop(IndexSpace space) {
        space.isDropped = true;
        undrained.discard(space);
        dropped.add(space.id());
    }

    /** Encodes the changed rows, updates the digests of their spaces, and shrinks the cache. Nobody may hold a row across this call. */
    public void commit() {
        for (IndexRow row : changed) {
            row.isChanged = false;
            if (!row.isRemoved && !row.space.isDropped) {
                undrained.put(row.key, encode(row));
            }
            if (!row.isRemoved) {
                measure(row);
            }
        }
        changed.clear();
        while (cacheBytes > store.cacheBytesMax()) {
            Iterator<IndexRow> oldest = cache.values().iterator();
            cacheBytes -= oldest.next().cachedBytes;
            oldest.remove();
        }
    }

    /** Also updates the digest of the row's space. */
    private ByteString encode(IndexRow row) {
        row.encode(writer);
        ByteString value = writer.finish();
        long counted = fingerprintOf(row.key, value);
        row.space.digest += counted - row.counted;
        row.counted = counted;
        return value;
    }

    /** The heap that the changes since the last drain take. */
    public long undrainedBytes() {
        return undrained.bytes();
    }

    /** Removes and returns the changes since the last call. The store must have written those of the last call. */
    public Writes drain() {
        commit();
        Writes writes = new Writes(undrained.entries(), List.copyOf(dropped));
        dropped.clear();
        drained = undrained;
        drained.rebase(store);
        undrained = new WriteBuffer(drained);
        return writes;
    }
}
