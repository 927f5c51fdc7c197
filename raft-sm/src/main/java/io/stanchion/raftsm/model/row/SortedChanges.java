package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a {@link WriteBuffer} in the order of their keys: a copy-on-write B-tree with two levels. A {@link #copy} shares the leaves, so
 * it costs one reference for about a hundred changes. Not thread-safe, but another thread may read a copy.
 */
final class SortedChanges {
    private static final int LEAF_CHANGES_MAX = 256;

    /** No leaf is empty. */
    private final List<Leaf> leaves = new ArrayList<>();

    /** Grows with each copy. The leaves and changes of earlier generations may be shared, and are never modified. */
    private long generation;

    static final class Change {
        final IndexKey key;

        /** There is no such row below, so deleting it needs no tombstone. */
        final boolean isNew;

        /** Null deletes the row. */
        @Nullable
        ByteString value;

        private long generation;

        Change(IndexKey key, @Nullable ByteString value, boolean isNew) {
            this.key = key;
            this.value = value;
            this.isNew = isNew;
        }
    }

    private static final class Leaf {
        private final Change[] changes = new Change[LEAF_CHANGES_MAX];
        private final long generation;
        private int size;

        private Leaf(long generation) {
            this.generation = generation;
        }

        private Leaf(long generation, Leaf source, int from) {
            this(generation);
            size = source.size - from;
            System.arraycopy(source.changes, from, changes, 0, size);
        }

        /** The number of changes before this key. */
        private int positionOf(IndexKey key) {
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (changes[middle].key.compareTo(key) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        private void truncate(int newSize) {
            Arrays.fill(changes, newSize, size, null);
            size = newSize;
        }

        private boolean has(int position, IndexKey key) {
            return position < size && changes[position].key.equals(key);
        }
    }

    /** Whether a copy may have this change, which must then be replaced instead of modified. */
    boolean isShared(Change change) {
        return change.generation != generation;
    }

    @Nullable
    Change get(IndexKey key) {
        if (leaves.isEmpty()) {
            return null;
        }
        Leaf leaf = leaves.get(leafOf(key));
        int position = leaf.positionOf(key);
        return leaf.has(position, key) ? leaf.changes[position] : null;
    }

    /** Adds a change, or replaces the change with the same key. */
    void put(Change change) {
        change.generation = generation;
        if (leaves.isEmpty()) {
            leaves.add(new Leaf(generation));
        }
        int number = leafOf(change.key);
        Leaf leaf = unshare(number);
        int position = leaf.positionOf(change.key);
        if (!leaf.has(position, change.key)) {
            System.arraycopy(leaf.changes, position, leaf.changes, position + 1, leaf.size++ - position);
        }
        leaf.changes[position] = change;
        if (leaf.size == LEAF_CHANGES_MAX) {
            leaves.add(number + 1, new Leaf(generation, leaf, leaf.size / 2));
            leaf.truncate(leaf.size / 2);
        }
    }

    /** The key must have a change. */
    void remove(IndexKey key) {
        int number = leafOf(key);
        Leaf leaf = unshare(number);
        int position = leaf.positionOf(key);
        System.arraycopy(leaf.changes, position + 1, leaf.changes, position, leaf.size - position - 1);
        leaf.truncate(leaf.size - 1);
        if (leaf.size == 0) {
            leaves.remove(number);
        }
    }

    private Leaf unshare(int number) {
        if (leaves.get(number).generation != generation) {
            leaves.set(number, new Leaf(generation, leaves.get(number), 0));
        }
        return leaves.get(number);
    }

    /** The last leaf that begins at this key or before; 0 if there is none. */
    private int leafOf(IndexKey key) {
        int low = 0;
        int high = leaves.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (leaves.get(middle).changes[0].key.compareTo(key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The first changes of a range, in its order. */
    List<Change> first(KeyRange range, int max) {
        List<Change> found = new ArrayList<>();
        int low = leafOf(range.from());
        int high = leaves.isEmpty() ? -1 : leafOf(range.to());
        for (int step = 0; step <= high - low && found.size() < max; step++) {
            int number = range.isAscending() ? low + step : high - step;
            Leaf leaf = leaves.get(number);
            int start = number == low ? leaf.positionOf(range.from()) : 0;
            int end = number == high ? leaf.positionOf(range.to()) : leaf.size;
            for (int i = 0; i < end - start && found.size() < max; i++) {
                found.add(leaf.changes[range.isAscending() ? start + i : end - 1 - i]);
            }
        }
        return found;
    }

    void forEach(Consumer<Change> visitor) {
        for (Leaf leaf : leaves) {
            for (int i = 0; i < leaf.size; i++) {
                visitor.accept(leaf.changes[i]);
            }
        }
    }

    /** The present changes of a range, and some of its neighbors. The result must not be modified. */
    SortedChanges copy(KeyRange range) {
        SortedChanges copy = new SortedChanges();
        if (!leaves.isEmpty()) {
            copy.leaves.addAll(leaves.subList(leafOf(range.from()), leafOf(range.to()) + 1));
        }
        generation++;
        return copy;
    }

    /** The heap that the leaves take. Removals may leave them nearly empty. */
    long bytes() {
        return (long) leaves.size() * LEAF_CHANGES_MAX * Integer.BYTES;
    }
}
