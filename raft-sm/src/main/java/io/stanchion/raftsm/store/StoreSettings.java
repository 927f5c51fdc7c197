package io.stanchion.raftsm.store;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;

/**
 * Memory limits of a store. A run counts with its records and its overhead.
 *
 * @param recentBytes runs kept in memory after they were written; an eighth of it while another node leads
 * @param unwrittenBytesMax runs that wait for the writer or are with it; apply waits when there are more
 * @param readCacheBytes runs that were preloaded, or read from disk and used only in part
 * @param indexCacheBytes decoded rows of the index of streams
 * @param memtableBytes of the messages and of the blobs, and the size of a blob file; the small tables have a quarter of it each
 * @param blockCacheBytes RocksDB's, for all tables together
 * @param trimMessages the number of trimmed messages of one channel that are deleted at once; fewer wait for the next
 *     flush
 */
public record StoreSettings(
        long recentBytes,
        long unwrittenBytesMax,
        long readCacheBytes,
        long indexCacheBytes,
        long memtableBytes,
        long blockCacheBytes,
        long trimMessages) {
    private static final long MIB = 1 << 20;

    /** The memtables and the block cache are outside the heap. But a small heap means a small machine, so they shrink with it. */
    private static final int NATIVE_PART = 64;

    /** With an index cache of the full size. */
    public StoreSettings(
            long recentBytes,
            long unwrittenBytesMax,
            long readCacheBytes,
            long memtableBytes,
            long blockCacheBytes,
            long trimMessages) {
        this(
                recentBytes,
                unwrittenBytesMax,
                readCacheBytes,
                defaults().indexCacheBytes,
                memtableBytes,
                blockCacheBytes,
                trimMessages);
    }

    /** The full sizes. */
    public static StoreSettings defaults() {
        return of(new MemoryPlan(MemoryPlan.FULL_SIZE_BYTES));
    }

    public static StoreSettings of(MemoryPlan plan) {
        long nativeBytes = Math.max(4 * MIB, Math.min(32 * MIB, plan.totalBytes() / NATIVE_PART));
        return new StoreSettings(
                plan.bytes(MemoryPool.RECENT_RUNS),
                plan.bytes(MemoryPool.UNWRITTEN_RUNS),
                plan.bytes(MemoryPool.READ_CACHE),
                plan.bytes(MemoryPool.INDEX_CACHE),
                nativeBytes,
                nativeBytes,
                10_000);
    }

    /** Fewer trimmed bytes are not worth a compaction of their own. */
    long reclaimBytesMin() {
        return memtableBytes / 4;
    }
}
