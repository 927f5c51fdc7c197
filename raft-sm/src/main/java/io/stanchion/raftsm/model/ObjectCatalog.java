package io.stanchion.raftsm.model;

import io.stanchion.proto.record.MachineRecord;
import io.stanchion.proto.record.ObjectCatalogRecord;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexRow;
import io.stanchion.raftsm.model.row.IndexRowReader;
import io.stanchion.raftsm.model.row.IndexRowWriter;
import io.stanchion.raftsm.model.row.IndexSpace;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The objects of tiered storage, in the order of their uploads. They are rows of the index, so they take no heap. Owned by the apply thread. */
final class ObjectCatalog {
    private static final char KIND = 'o';

    private final StreamRowCache index;
    private final LongSupplier spaceIds;
    private final Runnable onChanged;

    /** Null until the first object is added. */
    private @Nullable IndexSpace space;

    private ObjectId newest = ObjectId.NONE;

    /** The blocks of an object that the log has accepted. */
    static final class Row extends IndexRow {
        final ObjectId id;
        final long channelId;
        final long first;
        long last;
        long bytes;

        /** The beginning of the grace period; 0 before. */
        long releasedNanos;

        private Row(IndexSpace space, ObjectId id, long channelId, long first) {
            super(space, keyOf(space, id));
            this.id = id;
            this.channelId = channelId;
            this.first = first;
        }

        private Row(IndexSpace space, IndexKey key, IndexRowReader value) {
            super(space, key);
            id = new ObjectId(value.number(), value.number(), value.number());
            channelId = value.number();
            first = value.number();
            last = value.number();
            bytes = value.number();
            releasedNanos = value.number();
        }

        @Override
        protected void encode(IndexRowWriter value) {
            value.number(id.owner()).number(id.term()).number(id.number());
            value.number(channelId).number(first).number(last).number(bytes).number(releasedNanos);
        }

        @Override
        protected int heapBytes() {
            return 88;
        }
    }

    ObjectCatalog(StreamRowCache index, LongSupplier spaceIds, Runnable onChanged) {
        this.index = index;
        this.spaceIds = spaceIds;
        this.onChanged = onChanged;
    }

    void restore(ObjectCatalogRecord stored) {
        space = stored.hasSpace() ? new IndexSpace(stored.getSpace()) : null;
        newest = ObjectId.from(stored.getNewest());
    }

    MachineRecord.Builder addTo(MachineRecord.Builder record) {
        return space == null
                ? record
                : record.setObjects(
                        ObjectCatalogRecord.newBuilder().setSpace(space.toRow()).setNewest(newest.toProto()));
    }

    private static IndexKey keyOf(IndexSpace space, ObjectId id) {
        return IndexKey.of(space, KIND, id.term(), id.number());
    }

    /** The last object with messages that was added, even if it was removed since. */
    ObjectId newest() {
        return newest;
    }

    @Nullable
    Row get(ObjectId id) {
        return space == null ? null : index.get(space, keyOf(space, id), Row::new);
    }

    /** The rows must not be changed. */
    List<Row> after(ObjectId id, int max) {
        if (space == null) {
            return List.of();
        }
        IndexKey end = IndexKey.of(space, KIND).prefixEnd();
        return index.scan(space, keyOf(space, id).successor(), end, Order.ASCENDING, max, Row::new);
    }

    /** As {@link #get}, but evicts nothing from the cache. The row must not be changed. */
    Optional<Row> peek(ObjectId id) {
        if (space == null) {
            return Optional.empty();
        }
        IndexKey key = keyOf(space, id);
        return index.scan(space, key, key.successor(), Order.ASCENDING, 1, Row::new).stream()
                .findFirst();
    }

    /** Adds an object that belongs to no channel. */
    Row addOrphan(ObjectId id) {
        return addRow(id, 0, 0);
    }

    private Row addRow(ObjectId id, long channelId, long first) {
        if (space == null) {
            space = new IndexSpace(spaceIds.getAsLong());
        }
        Row row = new Row(space, id, channelId, first);
        index.add(row);
        return row;
    }

    /** Adds an object, or a further block of it. */
    void add(ObjectBlock block) {
        Row row = get(block.object());
        if (row == null) {
            row = addRow(block.object(), block.channelId(), block.first());
            newest = row.id;
        }
        row.last = block.last();
        row.bytes += block.length();
        index.changed(row);
        onChanged.run();
    }

    void setReleased(Row row, long nanos) {
        row.releasedNanos = nanos;
        index.changed(row);
        onChanged.run();
    }

    void remove(Row row) {
        index.remove(row);
        onChanged.run();
    }
}
