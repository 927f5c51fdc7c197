package io.stanchion.raftsm.ratis;

import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides when the next snapshot is due, and how far the log may be purged behind it, by counting what is applied.
 * While the disk is nearly full, snapshots come sooner and leave less of the log. Owned by the apply thread.
 */
final class LogRetention {
    /** The log can be purged at this many indexes, evenly spread over the budget. */
    private static final int MARKS = 256;

    /** A process that has just started needs a tenth of a millisecond and more to apply an entry, however small. */
    private static final int UNFLUSHED_ENTRIES_MAX = 5_000;

    private final LogBudget budget;
    private final LongSupplier nanoTime;
    private final BooleanSupplier isDiskTight;
    private final LogRetentionLease hold;
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();

    private long bytes;
    private long entries;
    private long flushedEntries;
    private long released;
    private Moment asked;

    /** The bytes and entries applied since the start, up to this index. */
    private record Mark(long index, long bytes, long entries) {}

    private record Moment(long bytes, long entries, long nanos) {}

    /** @param start index up to which the log may be purged already */
    LogRetention(LogBudget budget, LongSupplier nanoTime, BooleanSupplier isDiskTight, long start) {
        this.budget = budget;
        this.nanoTime = nanoTime;
        this.isDiskTight = isDiskTight;
        hold = new LogRetentionLease(nanoTime);
        released = start;
        asked = new Moment(0, 0, nanoTime.getAsLong());
        marks.add(new Mark(start, 0, 0));
    }

    void applied(long index, int entryBytes) {
        bytes += entryBytes;
        entries++;
        Mark newest = marks.getLast();
        if (bytes - newest.bytes >= budget.bytesMax() / MARKS
                || entries - newest.entries >= budget.entriesMax() / MARKS) {
            marks.add(new Mark(index, bytes, entries));
        }
    }

    /** Whether to ask for a snapshot now. If none is taken, this returns true again after the same amount. */
    boolean tryRequestSnapshot() {
        if (isMuchSince(asked)) {
            asked = now();
            return true;
        }
        return false;
    }

    /**
     * Whether the database should be flushed now. Returns true once for every 5 000 entries, so a start after a crash has little more than that to
     * apply. If entries are large, the database flushes earlier by itself.
     */
    boolean tryFlush() {
        if (entries - flushedEntries < UNFLUSHED_ENTRIES_MAX) {
            return false;
        }
        flushedEntries = entries;
        return true;
    }

    private boolean isMuchSince(Moment moment) {
        return bytes - moment.bytes >= budget.bytesBetweenSnapshots(isDiskTight.getAsBoolean())
                || entries - moment.entries >= budget.entriesBetweenSnapshots()
                || (entries > moment.entries && nanoTime.getAsLong() - moment.nanos >= budget.intervalNanos());
    }

    /** Everything applied so far is on disk. */
    void snapshotTaken() {
        asked = now();
        flushedEntries = entries;
    }

    private Moment now() {
        return new Moment(bytes, entries, nanoTime.getAsLong());
    }

    /**
     * Returns the index up to which the log may be purged once everything applied so far is on disk. Never decreases.
     *
     * @param checkpoint last index in the oldest checkpoint that another node is copying; that node needs the log from
     *     there on, until it has caught up
     * @param followers the last index that each follower has confirmed
     * @param storedBytes the messages in the database
     */
    long release(OptionalLong checkpoint, Supplier<long[]> followers, long storedBytes) {
        boolean isTight = isDiskTight.getAsBoolean();
        long needed = hold.update(checkpoint, followers).orElse(Long.MAX_VALUE);
        long wanted = released;
        boolean isHeld = false;
        while (!marks.isEmpty() && isBeyondKept(marks.getFirst(), isTight)) {
            Mark mark = marks.getFirst();
            isHeld = mark.index > needed
                    && budget.keepsForCatchUp(bytes - mark.bytes, entries - mark.entries, storedBytes, isTight);
            if (isHeld) {
                break;
            }
            wanted = Math.max(wanted, mark.index);
            marks.removeFirst();
        }
        if (!isHeld) {
            hold.onCovered();
        }
        if (marks.isEmpty()) {
            marks.add(new Mark(wanted, bytes, entries));
        }
        released = wanted;
        return released;
    }

    private boolean isBeyondKept(Mark mark, boolean isTight) {
        return bytes - mark.bytes >= budget.bytesKept(isTight) || entries - mark.entries >= budget.entriesMax();
    }
}
