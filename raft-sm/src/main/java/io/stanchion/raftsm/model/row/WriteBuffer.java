package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.SortedChanges.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Changes of the index that the store may not have written yet. Reads see them on top of the rows below. Not thread-safe. */
final class WriteBuffer implements IndexStore {
    /** The node of the map, the change, and the objects and arrays of its key and value. */
    private static final int CHANGE_OVERHEAD_BYTES = 184;

    private static final int PAGE_ROWS_MAX = 4_096;

    /** Searching a tree is slow, so usually only the first change of a row does it. Empty in a {@link #copy}. */
    private final Map<IndexKey, Change> changes = new LinkedHashMap<>();

    // Each change is in one of these two.
    private final SortedChanges sorted;
    private final List<Change> unsorted = new ArrayList<>();

    private IndexStore below;
    private long bytes;

    WriteBuffer(IndexStore below) {
        this(below, new SortedChanges());
    }

    private WriteBuffer(IndexStore below, SortedChanges sorted) {
        this.below = below;
        this.sorted = sorted;
    }

    /** @param written has all rows that were below this buffer */
    void rebase(IndexStore written) {
        below = written;
    }

    /** The heap that the changes take, approximately. */
    long bytes() {
        return bytes + sorted.bytes();
    }

    /** Adds a row that does not exist. */
    void add(IndexKey key, ByteString value) {
        Change deletion = changes.get(key);
        if (deletion == null) {
            sorted.put(register(new Change(key, value, true)));
        } else {
            set(key, deletion, value);
        }
    }

    void put(IndexKey key, ByteString value) {
        set(key, changes.get(key), value);
    }

    /** For a space whose rows are only read with {@link #get}, and never deleted one by one. Scans and copies do not see the row. */
    void putUnsorted(IndexKey key, ByteString value) {
        Change previous = changes.get(key);
        if (previous == null) {
            unsorted.add(register(new Change(key, value, false)));
        } else {
            modify(previous, value);
        }
    }

    void delete(IndexKey key) {
        Change previous = changes.get(key);
        if (previous != null && previous.isNew) {
            forget(previous);
        } else {
            set(key, previous, null);
        }
    }

    private void set(IndexKey key, @Nullable Change previous, @Nullable ByteString value) {
        if (previous == null || sorted.isShared(previous)) {
            sorted.put(register(new Change(key, value, previous != null && previous.isNew)));
        } else {
            modify(previous, value);
        }
    }

    private Change register(Change change) {
        bytes += bytesOf(change) - bytesOf(changes.put(change.key, change));
        return change;
    }

    private void modify(Change change, @Nullable ByteString value) {
        bytes -= bytesOf(change);
        change.value = value;
        bytes += bytesOf(change);
    }

    private void forget(Change change) {
        bytes -= bytesOf(changes.remove(change.key));
        sorted.remove(change.key);
    }

    private static long bytesOf(@Nullable Change change) {
        if (change == null) {
            return 0;
        }
        ByteString value = change.value;
        return CHANGE_OVERHEAD_BYTES + change.key.bytes().length + (value == null ? 0L : value.size());
    }

    /** Unsorted rows remain. The store deletes them with their space. */
    void discard(IndexSpace space) {
        sorted.first(keysOf(space), Integer.MAX_VALUE).forEach(this::forget);
    }

    /** The present changes of one space, on top of other rows. Another thread may read the result. */
    IndexStore copy(IndexSpace space, IndexStore otherBelow) {
        return new WriteBuffer(otherBelow, sorted.copy(keysOf(space)));
    }

    private static KeyRange keysOf(IndexSpace space) {
        return new KeyRange(IndexKey.startOf(space.id()), IndexKey.startOf(space.id() + 1), Order.DESCENDING);
    }

    /** Sorted as far as the order is known, because the store inserts neighboring keys faster. */
    List<Entry> entries() {
        List<Entry> entries = new ArrayList<>(changes.size());
        sorted.forEach(change -> entries.add(new Entry(change.key, change.value)));
        unsorted.forEach(change -> entries.add(new Entry(change.key, change.value)));
        return entries;
    }

    @Override
    public @Nullable ByteString get(IndexKey key) {
        Change change = changes.isEmpty() ? sorted.get(key) : changes.get(key);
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
            List<Change> changed = sorted.first(rest, pageRows);
            if (changed.isEmpty() && found.isEmpty()) {
                return below.scan(rest.from(), rest.to(), order, max, onDeleted);
            }
            KeyRange part = changed.size() < pageRows ? rest : rest.through(changed.get(pageRows - 1).key);
            List<Entry> page = below.scan(part.from(), part.to(), order, pageRows, onDeleted);
            part = part.coveredBy(page, pageRows);
            merge(page, changed, part, found, max, onDeleted);
            rest = rest.after(part);
        }
        return found;
    }

    private static void merge(
            List<Entry> page,
            List<Change> changed,
            KeyRange range,
            List<Entry> found,
            int max,
            LongConsumer onDeleted) {
        int sign = range.isAscending() ? 1 : -1;
        int next = 0;
        for (Change change : changed) {
            IndexKey key = change.key;
            if (range.endsBefore(key)) {
                break;
            }
            while (next < page.size() && sign * page.get(next).key().compareTo(key) <= 0) {
                Entry stored = page.get(next++);
                if (found.size() < max && !stored.key().equals(key)) {
                    found.add(stored);
                }
            }
            if (found.size() == max) {
                return;
            }
            ByteString value = change.value;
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

    @Override
    public long cacheBytesMax() {
        return below.cacheBytesMax();
    }
}
