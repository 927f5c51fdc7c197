package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The written rows of the index, as apply may read them. The store must have written the rows of one drain before it asks for the next: until
 * then, the {@link StreamRowCache} keeps them itself.
 */
public interface IndexStore {
    /** For a machine that has no streams, or never drains its changes. */
    IndexStore EMPTY = new IndexStore() {
        @Override
        public @Nullable ByteString get(IndexKey key) {
            return null;
        }

        @Override
        public List<Entry> scan(IndexKey from, IndexKey to, Order order, int max, LongConsumer onDeleted) {
            return List.of();
        }

        @Override
        public ByteString keyOf(ByteString name, int start, int end) {
            return name.substring(start, end);
        }

        @Override
        public boolean hashesNames() {
            return false;
        }

        @Override
        public long cacheBytesMax() {
            return 8 << 20;
        }
    };

    /** A null value deletes the row. Only a change has one. */
    record Entry(IndexKey key, @Nullable ByteString value) {}

    enum Order {
        ASCENDING,
        DESCENDING
    }

    @Nullable
    ByteString get(IndexKey key);

    /**
     * The first rows in this order, of those from {@code from} to before {@code to}. Fewer than {@code max} means that there are no more.
     *
     * @param onDeleted is told over how many deleted rows the scan has stepped. That differs between replicas
     */
    List<Entry> scan(IndexKey from, IndexKey to, Order order, int max, LongConsumer onDeleted);

    /**
     * The bytes that stand for a part of a name in a key: the part itself, or with encryption a keyed hash of the name up to {@code end}. So
     * the order of names differs between stores, and apply must not depend on it.
     */
    ByteString keyOf(ByteString name, int start, int end);

    /** False if {@link #keyOf} returns each part itself. */
    boolean hashesNames();

    /** The heap for decoded rows of this store. It differs between replicas, and no result of apply depends on it. */
    long cacheBytesMax();
}
