package io.stanchion.raftsm.store;

import io.stanchion.memory.MemoryPool;

/**
 * Memory limits of a store. A run counts with its records and its overhead.
 *
 * @param recentBytes runs kept in memory after they were written; an eighth of it while another node leads
 * @param unwrittenBytesMax runs that wait for the writer or are with it; apply waits when there are more
 * @param readCacheBytes runs that were preloaded, or read from disk and used only in part
 * @param memtableBytes of the messages and of the blobs, and the size of a blob file; the small tables have a quarter of it each
 * @param blockCacheBytes RocksDB's, for all tables together
 * @param trimMessages the number of trimmed messages of one channel that are deleted at once; fewer wait for the next
 *     flush
 */
public record StoreSettings(
        long recentBytes,
        long unwrittenBytesMax,
        long readCacheBytes,
        long memtableBytes,
        long blockCacheBytes,
        long trimMessages) {
    private static final long MIB = 1 << 20;

    public static StoreSettings defaults() {
        return new StoreSettings(
                MemoryPool.RECENT_RUNS.fixedBytes(),
                MemoryPool.UNWRITTEN_RUNS.fixedBytes(),
                MemoryPool.READ_CACHE.fixedBytes(),
                32 * MIB,
                32 * MIB,
                10_000);
    }

    /** Fewer trimmed bytes are not worth a compaction of their own. */
    long reclaimBytesMin() {
        return memtableBytes / 4;
    }
}
