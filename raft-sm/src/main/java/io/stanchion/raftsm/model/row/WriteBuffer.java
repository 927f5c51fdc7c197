package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Changes of the index that the store may not have written yet. Reads see them on top of the rows below. Not thread-safe. */
final class WriteBuffer implements IndexStore {
    /** The nodes of the map and the set, the change, and the objects and arrays of its key and value. */
    private static final int CHANGE_OVERHEAD_BYTES = 192;

    private static final int PAGE_ROWS_MAX = 4_096;

    private final Map<IndexKey, Change> changes = new LinkedHashMap<>();

    /** The keys of the changes that a scan must find. Searching a tree is slow, so only the first change of a row does it. */
    private final NavigableSet<IndexKey> sortedKeys = new TreeSet<>();

    private IndexStore below;
    private long bytes;

    /**
     * @param value null deletes the row
     * @param isNew there is no such row below, so deleting it needs no tombstone
     */
    private record Change(@Nullable ByteString value, boolean isNew) {}

    WriteBuffer(IndexStore below) {
        this.below = below;
    }

    /** @param written has all rows that were below this buffer */
    void rebase(IndexStore written) {
        below = written;
    }

    /** The heap that the changes take, approximately. */
    long bytes() {
        return bytes;
    }

    /** Adds a row that does not exist. Its value follows with {@link #put}. */
    void add(IndexKey key) {
        set(key, new Change(ByteString.EMPTY, !changes.containsKey(key)));
    }

    void put(IndexKey key, ByteString value) {
        set(key, new Change(value, isNew(key)));
    }

    /** For a space whose rows are only read with {@link #get}, and never deleted one by one. Scans and copies do not see the row. */
    void putUnsorted(IndexKey key, ByteString value) {
        replace(key, new Change(value, false));
    }

    void delete(IndexKey key) {
        if (isNew(key)) {
            bytes -= bytesOf(key, changes.remove(key));
            sortedKeys.remove(key);
        } else {
            set(key, new Change(null, false));
        }
    }

    private boolean isNew(IndexKey key) {
        Change change = changes.get(key);
        return change != null && change.isNew;
    }

    private void set(IndexKey key, Change change) {
        if (replace(key, change) == null) {
            sortedKeys.add(key);
        }
    }

    /** Returns the previous change of the row. */
    private @Nullable Change replace(IndexKey key, Change change) {
        Change previous = changes.put(key, change);
        bytes += bytesOf(key, change) - bytesOf(key, previous);
        return previous;
    }

    private static long bytesOf(IndexKey key, @Nullable Change change) {
        if (change == null) {
            return 0;
        }
        ByteString value = change.value;
        return CHANGE_OVERHEAD_BYTES + key.bytes().length + (value == null ? 0L : value.size());
    }

    /** Unsorted rows remain. The store deletes them with their space. */
    void discard(IndexSpace space) {
        Set<IndexKey> discarded = keysOf(space);
        discarded.forEach(key -> bytes -= bytesOf(key, changes.remove(key)));
        discarded.clear();
    }

    /** Copies the changes of one space, on top of other rows. */
    WriteBuffer copy(IndexSpace space, IndexStore otherBelow) {
        WriteBuffer copy = new WriteBuffer(otherBelow);
        copy.sortedKeys.addAll(keysOf(space));
        copy.sortedKeys.forEach(key -> copy.changes.put(key, changeOf(key)));
        return copy;
    }

    private Change changeOf(IndexKey sortedKey) {
        return Objects.requireNonNull(changes.get(sortedKey));
    }

    private Set<IndexKey> keysOf(IndexSpace space) {
        return sortedKeys.subSet(IndexKey.startOf(space.id()), IndexKey.startOf(space.id() + 1));
    }

    List<Entry> entries() {
        List<Entry> entries = new ArrayList<>(changes.size());
        changes.forEach((key, change) -> entries.add(new Entry(key, change.value)));
        return entries;
    }

    @Override
    public @Nullable ByteString get(IndexKey key) {
        Change change = changes.get(key);
        return change == null ? below.get(key) : change.value;
    }

    /**
     * Reads the rows below page by page, and merges each page with the changes in the range of keys that it covers. A page also ends after as
     * many changes: they may be the result, and thousands of deleted rows may follow them.
     */
    @Override
    public List<Entry> scan(IndexKey from, IndexKey to, Order order, int max, LongConsumer onDeleted) {
        List<Entry> found = new ArrayList<>();
        KeyRange rest = new KeyRange(from, to, order);
        for (int pageRows = max;
                !rest.isEmpty() && found.size() < max;
                pageRows = Math.min(PAGE_ROWS_MAX, 4 * pageRows)) {
            KeyRange part = throughChanges(rest, pageRows);
            List<Entry> page = below.scan(part.from(), part.to(), order, pageRows, onDeleted);
            part = part.coveredBy(page, pageRows);
            merge(page, part, found, max, onDeleted);
            rest = rest.after(part);
        }
        return found;
    }

    /** The beginning of a range, with at most this many changes. */
    private KeyRange throughChanges(KeyRange range, int count) {
        int left = count;
        for (IndexKey key : range.select(sortedKeys)) {
            if (--left == 0) {
                return range.through(key);
            }
        }
        return range;
    }

    private void merge(List<Entry> page, KeyRange range, List<Entry> found, int max, LongConsumer onDeleted) {
        int sign = range.isAscending() ? 1 : -1;
        int next = 0;
        for (IndexKey key : range.select(sortedKeys)) {
            while (next < page.size() && sign * page.get(next).key().compareTo(key) <= 0) {
                Entry stored = page.get(next++);
                if (found.size() < max && !stored.key().equals(key)) {
                    found.add(stored);
                }
            }
            if (found.size() == max) {
                return;
            }
            ByteString value = changeOf(key).value;
            if (value != null) {
                found.add(new Entry(key, value));
            } else {
                onDeleted.accept(1);
            }
        }
        found.addAll(page.subList(next, Math.min(page.size(), next + max - found.size())));
    }

    @Override
    public ByteString keyOf(ByteString name, int start, int end) {
        return below.keyOf(name, start, end);
    }

    @Override
    public boolean hashesNames() {
        return below.hashesNames();
    }
}
