package io.stanchion.raftsm.ratis;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;

/**
 * How much of the Raft log may stay on disk, which decides when a snapshot is due. A quarter of the bytes is written
 * between two snapshots. Another quarter is kept behind a snapshot, so that nodes that were away for a short time can
 * catch up from the log. The rest is for the last segment, which cannot be deleted, and for nodes that are copying a
 * checkpoint.
 *
 * @param bytesMax on disk; see {@link #keepsForCatchUp} for the exception
 * @param entriesMax kept behind a snapshot, however small they are: each takes some hundred bytes of heap
 * @param intervalNanos a snapshot is due after this time even if little was written
 * @param hasFollowers whether other nodes may need the log behind a snapshot
 * @param cacheBytes the heap for the last two segments, which Ratis keeps there
 */
public record LogBudget(long bytesMax, int entriesMax, long intervalNanos, boolean hasFollowers, long cacheBytes) {
    private static final long MIB = 1 << 20;

    /** At most this part of the disk is for the log. */
    private static final int DISK_SHARE = 4;

    /** The log works with less, but would take snapshots all the time. */
    private static final long BYTES_MIN = 16 * MIB;

    /** Bounds the heap for a log that exceeds the budget, as a multiple of {@code entriesMax}. */
    private static final int CATCH_UP_ENTRIES_FACTOR = 10;

    /** The budget of a member of a cluster. */
    public LogBudget(long bytesMax, int entriesMax, long intervalNanos) {
        this(
                bytesMax,
                entriesMax,
                intervalNanos,
                true,
                new MemoryPlan(MemoryPlan.FULL_SIZE_BYTES).bytes(MemoryPool.RAFT_LOG_CACHE));
    }

    /** 1 GiB on disk, 50 000 entries behind a snapshot, and a snapshot every ten minutes. */
    public static LogBudget defaults() {
        return new LogBudget(1 << 30, 50_000, 600_000_000_000L);
    }

    /**
     * The most that low disk space reduces the log kept for followers. On a large disk, a larger saving would not
     * matter.
     */
    private static final long TIGHT_SAVING = 64 * MIB;

    /** For a node without followers. With less, snapshots would slow publishers down. */
    private static final long STANDALONE_BYTES_MAX = 256 * MIB;

    private static final int STANDALONE_ENTRIES_MAX = 20_000;

    /** This budget on a disk of that size. */
    public LogBudget onDisk(long diskBytes) {
        long bytes = Math.min(bytesMax, Math.max(BYTES_MIN, diskBytes / DISK_SHARE));
        return new LogBudget(bytes, entriesMax, intervalNanos, hasFollowers, cacheBytes);
    }

    /** This budget in the heap of a node. */
    public LogBudget in(MemoryPlan plan) {
        return new LogBudget(bytesMax, entriesMax, intervalNanos, hasFollowers, plan.bytes(MemoryPool.RAFT_LOG_CACHE));
    }

    /**
     * A smaller budget, for a node without followers, which keeps nothing behind a snapshot. A large log helps followers that were away. Here it
     * would only make each start longer, because the node reads its whole log.
     */
    public LogBudget withoutFollowers() {
        return new LogBudget(
                Math.min(bytesMax, STANDALONE_BYTES_MAX),
                Math.min(entriesMax, STANDALONE_ENTRIES_MAX),
                intervalNanos,
                false,
                cacheBytes);
    }

    /** Size of one file of the log. Ratis deletes whole files only, so a small log needs small ones. */
    public long segmentBytes() {
        return Math.min(cacheBytes / 2, Math.max(MIB, bytesMax / 16));
    }

    /**
     * @param isDiskTight whether disk space is low; then a snapshot is worthwhile as soon as it may free one segment
     */
    long bytesBetweenSnapshots(boolean isDiskTight) {
        return isDiskTight ? bytesMax / 16 : bytesMax / 4;
    }

    int entriesBetweenSnapshots() {
        return Math.max(1, entriesMax / 2);
    }

    /** @param isDiskTight then only followers that are a moment behind can catch up from the log; others copy a checkpoint */
    long bytesKept(boolean isDiskTight) {
        if (!hasFollowers) {
            return 0;
        }
        return isDiskTight ? Math.max(bytesMax / 16, bytesMax / 4 - TIGHT_SAVING) : bytesMax / 4;
    }

    /**
     * Whether a log of this size is kept for a node that is rebuilt from a checkpoint. If the log is cut before that node has caught up, the
     * copy is useless, and the node must begin again. The time for the copy grows with the database. So while the disk has room, the log may
     * exceed the budget, up to the size of the database.
     */
    boolean keepsForCatchUp(long bytes, long entries, long storedBytes, boolean isDiskTight) {
        if (isDiskTight) {
            return bytes < Math.max(bytesMax / 4, bytesMax / 2 - TIGHT_SAVING);
        }
        return bytes < bytesMax / 2 || (bytes < storedBytes && entries < (long) CATCH_UP_ENTRIES_FACTOR * entriesMax);
    }
}
