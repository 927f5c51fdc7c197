package io.stanchion.raftsm.model.row;

import io.stanchion.raftsm.model.row.IndexStore.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Caches which keys exist in the ranges that consist mostly of deleted rows. A deleted row leaves a tombstone until a compaction drops it, and a
 * scan steps over each one: after a purge of 100 000 subjects, finding that none is left takes 30 ms. Apply cannot count tombstones as work,
 * because each replica has others. With this cache, only the first scan steps over them. Owned by the owner of its {@link StreamRowCache}.
 */
final class SparseKeyRangeCache {
    /** A range is sparse if it has more tombstones than this, besides those for its rows. */
    private static final int TOMBSTONES_MIN = 32;

    /** Looking up a row by its key costs as much as stepping over this many tombstones. */
    private static final int TOMBSTONES_PER_ROW = 8;

    /** The cache starts again when this much was added. */
    private static final long BYTES_MAX = 4 << 20;

    /** A node of a tree, and the object and array of its key. */
    private static final int KEY_OVERHEAD_BYTES = 80;

    /** True where a cached range begins, and false where it ends. The values alternate. */
    private final TreeMap<IndexKey, Boolean> bounds = new TreeMap<>();

    /** All keys that exist in the cached ranges. */
    private final NavigableSet<IndexKey> keys = new TreeSet<>();

    private long addedBytes;

    void onAdded(IndexKey key) {
        if (isCached(bounds.floorEntry(key))) {
            keys.add(key);
            count(key);
            clearIfFull();
        }
    }

    void onRemoved(IndexKey key) {
        keys.remove(key);
    }

    /** Has the result of {@link IndexStore#scan}. */
    List<Entry> scan(IndexStore rows, KeyRange range, int max) {
        List<Entry> found = new ArrayList<>();
        KeyRange rest = range;
        while (!rest.isEmpty() && found.size() < max) {
            KeyRange part = untilNextBound(rest);
            int wanted = max - found.size();
            found.addAll(
                    isCached(bounds.floorEntry(part.from())) ? lookUp(rows, part, wanted) : search(rows, part, wanted));
            rest = rest.after(part);
        }
        return found;
    }

    private static boolean isCached(Map.@Nullable Entry<IndexKey, Boolean> boundBefore) {
        return boundBefore != null && boundBefore.getValue();
    }

    private KeyRange untilNextBound(KeyRange range) {
        NavigableSet<IndexKey> inside = bounds.navigableKeySet().subSet(range.from(), false, range.to(), false);
        return inside.isEmpty() ? range : range.until(range.isAscending() ? inside.first() : inside.last());
    }

    private List<Entry> lookUp(IndexStore rows, KeyRange cached, int max) {
        List<Entry> found = new ArrayList<>();
        for (IndexKey key : cached.select(keys)) {
            found.add(new Entry(key, rows.get(key)));
            if (found.size() == max) {
                break;
            }
        }
        return found;
    }

    private List<Entry> search(IndexStore rows, KeyRange unknown, int max) {
        long[] tombstones = {0};
        List<Entry> found =
                rows.scan(unknown.from(), unknown.to(), unknown.order(), max, more -> tombstones[0] += more);
        if (tombstones[0] > TOMBSTONES_MIN + (long) TOMBSTONES_PER_ROW * found.size()) {
            clearIfFull();
            KeyRange sparse = unknown.coveredBy(found, max);
            addBound(sparse.from(), true);
            addBound(sparse.to(), false);
            for (Entry row : found) {
                keys.add(row.key());
                count(row.key());
            }
        }
        return found;
    }

    /** Joins two ranges if one ends where the other one begins. */
    private void addBound(IndexKey key, boolean isBeginning) {
        if (bounds.remove(key) == null) {
            bounds.put(key, isBeginning);
            count(key);
        }
    }

    private void count(IndexKey added) {
        addedBytes += KEY_OVERHEAD_BYTES + added.bytes().length;
    }

    private void clearIfFull() {
        if (addedBytes > BYTES_MAX) {
            bounds.clear();
            keys.clear();
            addedBytes = 0;
        }
    }
}
