package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.record.PendingBlockRecord;
import io.stanchion.proto.record.SubscriptionRow;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.delivery.state.RangePage;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.RowKeys;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Stores the pending messages of one member of a consumer, and charges them. A few ranges are part of the member's row. Many ranges have
 * a row for each {@link RangePage}, so that a change is written and digested without the other pages. Owned by the apply thread.
 */
final class PendingMessageRows implements PendingMessages.Listener {

    private final DirtyRows changeLog;
    private final StoredRow member;
    private final Supplier<ByteString> memberKey;
    private final Consumer consumer;
    private final PendingMessages pending;

    /** By the start of their pages. Empty while the ranges are in the member's row. */
    private final TreeMap<Long, Block> blocks = new TreeMap<>();

    private boolean isRestoring;

    PendingMessageRows(DirtyRows changeLog, StoredRow member, Supplier<ByteString> memberKey, Consumer consumer) {
        this.changeLog = changeLog;
        this.member = member;
        this.memberKey = memberKey;
        this.consumer = consumer;
        this.pending = new PendingMessages(consumer.pendingCharge(), this);
    }

    PendingMessages pending() {
        return pending;
    }

    /** The numbers for the member's row. */
    List<Long> inline() {
        return blocks.isEmpty() ? RangeCodec.encode(pending.ranges()) : List.of();
    }

    Collection<? extends StoredRow> blocks() {
        return blocks.values();
    }

    /** Reads the ranges of the stored rows, which need not be written again. */
    void restore(List<Long> inline, List<PendingBlockRecord> storedBlocks) {
        isRestoring = true;
        RangeCodec.decode(inline).forEach(pending::restore);
        isRestoring = false;
        if (!storedBlocks.isEmpty()) {
            pending.restoreAll(storedBlocks.stream()
                    .sorted(Comparator.comparingLong(PendingBlockRecord::getStart))
                    .map(stored -> RangePage.parse(stored.getStart(), stored.getRanges()))
                    .toList());
            storedBlocks.forEach(stored -> blocks.put(stored.getStart(), new Block(stored.getStart())));
        }
    }

    /** Deletes the rows of all blocks, together with the member. */
    void delete() {
        blocks.values().forEach(StoredRow::delete);
        blocks.clear();
    }

    @Override
    public void onChanged(long first, long last) {
        if (blocks.isEmpty() && !isRestoring) {
            member.changed();
        }
    }

    @Override
    public void onPageChanged(long start) {
        if (blocks.isEmpty()) {
            member.changed();
        }
        blocks.computeIfAbsent(start, Block::new).changed();
    }

    @Override
    public void onPageRemoved(long start) {
        Objects.requireNonNull(blocks.remove(start)).delete();
    }

    private final class Block extends StoredRow {
        private final long start;

        Block(long start) {
            super(changeLog);
            this.start = start;
        }

        @Override
        protected StoredRow aggregate() {
            return consumer;
        }

        @Override
        protected ChangeSet.Table table() {
            return ChangeSet.Table.SUBSCRIPTIONS;
        }

        @Override
        protected ByteString key() {
            return memberKey.get().concat(RowKeys.of(start));
        }

        @Override
        protected ByteString value() {
            return SubscriptionRow.newBuilder()
                    .setPendingBlock(PendingBlockRecord.newBuilder()
                            .setStart(start)
                            .setRanges(pending.page(start).toByteString()))
                    .build()
                    .toByteString();
        }
    }
}
