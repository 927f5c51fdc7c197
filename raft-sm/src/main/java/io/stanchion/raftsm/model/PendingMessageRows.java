package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.record.PendingBlockRecord;
import io.stanchion.proto.record.SubscriptionRow;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.DirtyRows;
import io.stanchion.raftsm.model.row.RowKeys;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Stores the pending messages of one member of a consumer, and charges them. A few ranges are part of the member's row. Many ranges are
 * divided into blocks of sequences with a row each, so that a change is written and digested without the unchanged ranges. They stay in
 * blocks until none is left. Owned by the apply thread.
 */
final class PendingMessageRows implements PendingMessages.Listener {
    private static final int INLINE_RANGES_MAX = 64;

    /** A block has the ranges that begin within this many sequences. Part of the format of the rows. */
    private static final int BLOCK_SEQUENCES = 1_024;

    private final DirtyRows changeLog;
    private final StoredRow member;
    private final Supplier<ByteString> memberKey;
    private final Consumer consumer;
    private final PendingCharge charge;
    private final PendingMessages pending = new PendingMessages(this);

    /** By number. Empty while the ranges are in the member's row. No block is empty. */
    private final TreeMap<Long, Block> blocks = new TreeMap<>();

    private boolean isRestoring;

    PendingMessageRows(DirtyRows changeLog, StoredRow member, Supplier<ByteString> memberKey, Consumer consumer) {
        this.changeLog = changeLog;
        this.member = member;
        this.memberKey = memberKey;
        this.consumer = consumer;
        this.charge = consumer.pendingCharge();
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
        for (PendingBlockRecord stored : storedBlocks) {
            for (Range range : RangeCodec.decode(stored.getPendingList())) {
                pending.restore(range);
                blockOf(range);
            }
        }
        isRestoring = false;
    }

    /** Deletes the rows of all blocks, together with the member. */
    void delete() {
        blocks.values().forEach(StoredRow::delete);
        blocks.clear();
    }

    @Override
    public void onAdded(Range range) {
        charge.addRanges(1);
        if (isRestoring) {
            return;
        }
        if (!blocks.isEmpty()) {
            blockOf(range).changed();
            return;
        }
        member.changed();
        if (pending.rangeCount() > INLINE_RANGES_MAX) {
            pending.ranges().forEach(each -> blockOf(each).changed());
        }
    }

    @Override
    public void onRemoved(Range range) {
        charge.addRanges(-1);
        if (blocks.isEmpty()) {
            member.changed();
            return;
        }
        Block block = blockOf(range);
        if (block.ranges().iterator().hasNext()) {
            block.changed();
        } else {
            blocks.remove(block.number);
            block.delete();
        }
    }

    private Block blockOf(Range range) {
        return blocks.computeIfAbsent(range.first() / BLOCK_SEQUENCES, Block::new);
    }

    private final class Block extends StoredRow {
        private final long number;

        Block(long number) {
            super(changeLog);
            this.number = number;
        }

        Collection<Range> ranges() {
            long first = number * BLOCK_SEQUENCES;
            return pending.rangesBeginningIn(first, first + BLOCK_SEQUENCES - 1);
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
            return memberKey.get().concat(RowKeys.of(number));
        }

        @Override
        protected ByteString value() {
            return SubscriptionRow.newBuilder()
                    .setPendingBlock(PendingBlockRecord.newBuilder().addAllPending(RangeCodec.encode(ranges())))
                    .build()
                    .toByteString();
        }
    }
}
