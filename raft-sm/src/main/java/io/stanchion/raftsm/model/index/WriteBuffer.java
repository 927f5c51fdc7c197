package io.stanchion.raftsm.model.index;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Changes of the index that the store may not have written yet. Reads see them on top of the rows below. Not thread-safe. */
final class WriteBuffer implements IndexStore {
    /** A node of the map, the change, and the objects and arrays of its key and value. */
    private static final int CHANGE_OVERHEAD_BYTES = 160;

    private static final int PAGE_ROWS_MAX = 4_096;

    private final TreeMap<IndexKey, Change> changes = new TreeMap<>();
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

    void delete(IndexKey key) {
        if (isNew(key)) {
            bytes -= bytesOf(key, changes.remove(key));
        } else {
            set(key, new Change(null, false));
        }
    }

    private boolean isNew(IndexKey key) {
        Change change = changes.get(key);
        return change != null && change.isNew;
    }

    private void set(IndexKey key, Change change) {
        bytes += bytesOf(key, change) - bytesOf(key, changes.put(key, change));
    }

    private static long bytesOf(IndexKey key, @Nullable Change change) {
        if (change == null) {
            return 0;
        }
        ByteString value = change.value;
        return CHANGE_OVERHEAD_BYTES + key.bytes().length + (value == null ? 0L : value.size());
    }

    void discard(IndexSpace space) {
        Map<IndexKey, Change> discarded = changesOf(space);
        discarded.forEach((key, change) -> bytes -= bytesOf(key, change));
        discarded.clear();
    }

    /** Copies the changes of one space, on top of other rows. */
    WriteBuffer copy(IndexSpace space, IndexStore otherBelow) {
        WriteBuffer copy = new WriteBuffer(otherBelow);
        copy.changes.putAll(changesOf(space));
        return copy;
    }

    private Map<IndexKey, Change> changesOf(IndexSpace space) {
        return changes.subMap(IndexKey.startOf(space.id()), IndexKey.startOf(space.id() + 1));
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

    /** Reads the rows below page by page, and merges each page with the changes in the range of keys that it covers. */
    @Override
    public List<Entry> scan(IndexKey from, IndexKey to, Order order, int max) {
        boolean isAscending = order == Order.ASCENDING;
        List<Entry> found = new ArrayList<>();
        IndexKey low = from;
        IndexKey high = to;
        int pageRows = max;
        while (low.compareTo(high) < 0 && found.size() < max) {
            List<Entry> page = below.scan(low, high, order, pageRows);
            IndexKey last =
                    page.size() < pageRows ? null : page.get(pageRows - 1).key();
            if (isAscending) {
                IndexKey end = last == null ? high : last.successor();
                merge(page, changes.subMap(low, true, end, false), 1, found, max);
                low = end;
            } else {
                IndexKey start = last == null ? low : last;
                merge(page, changes.subMap(start, true, high, false).descendingMap(), -1, found, max);
                high = start;
            }
            pageRows = Math.min(
                    PAGE_ROWS_MAX, 4 * pageRows); // the changes have deleted rows of this page, and maybe many more
        }
        return found;
    }

    /** @param sign 1 if both inputs ascend, -1 if they descend */
    private static void merge(List<Entry> page, Map<IndexKey, Change> changed, int sign, List<Entry> found, int max) {
        int next = 0;
        for (Map.Entry<IndexKey, Change> change : changed.entrySet()) {
            IndexKey key = change.getKey();
            while (next < page.size() && sign * page.get(next).key().compareTo(key) <= 0) {
                Entry stored = page.get(next++);
                if (found.size() < max && !stored.key().equals(key)) {
                    found.add(stored);
                }
            }
            if (found.size() == max) {
                return;
            }
            if (change.getValue().value != null) {
                found.add(new Entry(key, change.getValue().value));
            }
        }
        found.addAll(page.subList(next, Math.min(page.size(), next + max - found.size())));
    }

    @Override
    public ByteString keyOf(ByteString name, int start, int end) {
        return below.keyOf(name, start, end);
    }
}
