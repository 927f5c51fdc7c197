package io.stanchion.raftsm.store;

import io.stanchion.thread.Threads;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of trimmed messages, on the thread {@code store-reclaim}. A range delete frees nothing until a compaction drops its
 * keys. RocksDB schedules compactions by the size of tables, which says nothing about their blobs, and schedules none on an idle node.
 *
 * <p>RocksDB's own garbage collection of blobs is off, because it copies the oldest blobs in every compaction, also if there is no garbage.
 * Most blob files need none: their runs are trimmed at about the same time.
 */
final class SpaceReclaimer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SpaceReclaimer.class);

    private static final long PERIOD_SECONDS = 2;

    /** A compaction is due when the trimmed bytes reach this part of the stored bytes, or of the free space. */
    private static final int TRIMMED_PART = 4;

    /** RocksDB splits a manual compaction into steps of 25 tables, which have 32 MiB each. */
    private static final long COMPACTION_STEP_BYTES = 800L << 20;

    /**
     * @param storedBytes messages that the channels hold
     * @param trimmedBytes messages that were trimmed or deleted since the database was opened, or offloaded
     * @param offloadedBytes messages of which only stubs and index rows are here
     */
    record Usage(long storedBytes, long trimmedBytes, long offloadedBytes) {}

    /**
     * The blob files of a database at one moment. RocksDB deletes a blob file when all of its runs are deleted. Until then, the deleted runs are
     * garbage. Garbage collection copies the live runs of the oldest files into new files; RocksDB cannot choose other files than the oldest.
     *
     * @param bytes size of all files, garbage included
     */
    record BlobFiles(long count, long bytes, long garbageBytes) {
        /** Even on a full disk, less garbage than this part of the live bytes is not worth copying them. */
        private static final int GARBAGE_PART_MIN = 16;

        /** A node that gets few large runs writes a small file with each flush. Up to this many are not merged. */
        private static final int SMALL_FILES_MAX = 1_000;

        /** One collection takes this part of the files, so that it needs little extra space. */
        private static final int COLLECTED_PART = 4;

        /** Bounds the time for which a collection occupies a compaction thread. */
        private static final int COLLECTED_FILES_MAX = 64;

        static BlobFiles of(RocksDB rocks, ColumnFamilyHandle blobs) throws RocksDBException {
            return new BlobFiles(
                    rocks.getLongProperty(blobs, "rocksdb.num-blob-files"),
                    rocks.getLongProperty(blobs, "rocksdb.live-blob-file-size"),
                    rocks.getLongProperty(blobs, "rocksdb.live-blob-file-garbage-size"));
        }

        /** Includes deleted runs whose keys no compaction has dropped yet. */
        long liveBytes() {
            return bytes - garbageBytes;
        }

        /**
         * The number of oldest files to collect now; 0 if no collection is due. While the disk has room, as much garbage as live data is
         * tolerated. Then each byte that is copied frees at least one byte, on average.
         *
         * @param fileBytes size of a full blob file
         * @param freeBytes free space on the disk
         */
        long filesToCollect(long fileBytes, long freeBytes) {
            long liveBytes = liveBytes();
            long toleratedBytes = Math.max(liveBytes / GARBAGE_PART_MIN, Math.min(liveBytes, freeBytes));
            boolean hasMuchGarbage = garbageBytes > Math.max(toleratedBytes, fileBytes / 4);
            boolean hasManySmallFiles = count > SMALL_FILES_MAX + 4 * bytes / fileBytes;
            if (!hasMuchGarbage && !hasManySmallFiles) {
                return 0;
            }
            long wanted = Math.min(COLLECTED_FILES_MAX, Math.max(1, count / COLLECTED_PART));
            long roomBytes = freeBytes / 4;
            return liveBytes <= roomBytes ? wanted : Math.min(wanted, roomBytes / fileBytes);
        }
    }

    private final Database database;
    private final StoreWriter writer;
    private final StoreSettings settings;
    private final LongSupplier freeBytes;
    private final BooleanSupplier hasOpenCheckpoint;
    private final CompactRangeOptions compaction =
            new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    private final ScheduledExecutorService thread = Threads.newScheduler("store-reclaim");
    private volatile Usage usage;

    /** The trimmed bytes that the last compaction covered. */
    private long compactedBytes;

    /** The most offloaded bytes since stubs were last compacted. */
    private final AtomicLong offloadedPeak = new AtomicLong();

    SpaceReclaimer(
            Database database,
            StoreWriter writer,
            StoreSettings settings,
            long storedBytes,
            LongSupplier freeBytes,
            BooleanSupplier hasOpenCheckpoint)
            throws RocksDBException {
        this.database = database;
        this.writer = writer;
        this.settings = settings;
        this.freeBytes = freeBytes;
        this.hasOpenCheckpoint = hasOpenCheckpoint;
        usage = new Usage(storedBytes, 0, 0);
        // An earlier process may have left trimmed messages behind.
        compactedBytes = -Math.max(0, database.blobFiles().liveBytes() - storedBytes);
    }

    /** @param onFault called if a compaction fails; no further ones are started */
    void start(Consumer<Throwable> onFault) {
        var unused = thread.scheduleWithFixedDelay(
                () -> reclaimOrReport(onFault), PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    /** The trims that this usage counts have been passed to the writer. Called by the apply thread. */
    void onSubmitted(Usage submitted) {
        usage = submitted;
        offloadedPeak.accumulateAndGet(submitted.offloadedBytes, Math::max);
    }

    /**
     * Whether the channels have shrunk so much since {@link #onSubmitted} that the trims must not wait for another entry. Trims that only
     * make room for new messages do not count, because apply would wait for the writer under steady load.
     */
    boolean isBehind(Usage applied) {
        return usage.storedBytes - applied.storedBytes >= settings.reclaimBytesMin()
                || usage.offloadedBytes - applied.offloadedBytes >= settings.reclaimBytesMin();
    }

    private void reclaimOrReport(Consumer<Throwable> onFault) {
        try {
            reclaim();
        } catch (RejectedExecutionException e) {
            log.debug("the writer is busy; disk space is reclaimed in the next round", e);
        } catch (CompletionException e) {
            thread.shutdown(); // the writer has reported its failure
        } catch (RocksDBException | RuntimeException | Error e) {
            if (!thread.isShutdown()) { // otherwise the compaction was canceled
                thread.shutdown();
                onFault.accept(e);
            }
        }
    }

    /** Runs the compactions that are due, and blocks meanwhile. */
    synchronized void reclaim() throws RocksDBException {
        Usage now = usage;
        long trimmedBytes = now.trimmedBytes - compactedBytes;
        if (trimmedBytes >= settings.reclaimBytesMin()
                && trimmedBytes >= Math.min(now.storedBytes, freeBytes.getAsLong()) / TRIMMED_PART) {
            dropTrimmed(trimmedBytes, now.storedBytes + now.offloadedBytes);
            compactedBytes = now.trimmedBytes;
        }
        long peakBytes = offloadedPeak.get();
        if (peakBytes - usage.offloadedBytes >= Math.max(settings.reclaimBytesMin(), peakBytes / TRIMMED_PART)) {
            offloadedPeak.set(usage.offloadedBytes);
            dropTrimmed(peakBytes, now.storedBytes + now.offloadedBytes); // frees stubs and index rows
        }
        dropReplaced();
        collectGarbage();
    }

    /** The table of blobs holds only keys, so it is cheap to rewrite. The messages table also holds small runs, and may be large; so may the index. */
    private void dropTrimmed(long trimmedBytes, long storedBytes) throws RocksDBException {
        writer.deleteTrimmed().join();
        database.compact(database.blobs(), compaction);
        for (ColumnFamilyHandle family :
                List.of(database.messages(), database.index().family())) {
            long tableBytes = database.tableBytes(family);
            if (tableBytes <= 2 * trimmedBytes && hasRoomToRewrite(Math.min(tableBytes, storedBytes))) {
                database.compact(family, compaction);
            }
        }
    }

    /** Stubs are too small to make RocksDB compact the runs that they have replaced. */
    private void dropReplaced() throws RocksDBException {
        long replacedBytes = database.replacedBytes().get();
        if (replacedBytes >= settings.reclaimBytesMin()) {
            long tableBytes = database.tableBytes(database.messages());
            if (tableBytes <= 2 * replacedBytes && hasRoomToRewrite(tableBytes)) {
                writer.deleteTrimmed().join(); // also waits for the batch with the last stubs
                database.compact(database.messages(), compaction);
                database.replacedBytes().addAndGet(-replacedBytes);
            }
        }
    }

    /** A compaction deletes its input only at the end of a step. If it fills the disk before that, the node exits. */
    private boolean hasRoomToRewrite(long liveBytes) {
        return Math.min(liveBytes, COMPACTION_STEP_BYTES) <= freeBytes.getAsLong() / 2;
    }

    /** Waits for another round while a checkpoint is open: its hard links keep the old files, so a collection would only take more space. */
    private void collectGarbage() throws RocksDBException {
        while (!hasOpenCheckpoint.getAsBoolean() && !thread.isShutdown()) {
            BlobFiles files = database.blobFiles();
            long oldest = files.filesToCollect(settings.memtableBytes(), freeBytes.getAsLong());
            if (oldest == 0) {
                return;
            }
            log.debug("collecting the garbage in the oldest {} of {}", oldest, files);
            // RocksDB multiplies the fraction by the number of files, and rounds down.
            database.collectBlobs(Math.min(1, (oldest + 0.5) / files.count()), compaction);
        }
    }

    /** Cancels a running compaction, and waits for the thread. */
    @Override
    public void close() {
        if (compaction.isOwningHandle()) {
            thread.shutdown();
            compaction.setCanceled(true);
            StoreWriter.awaitTermination(thread);
            compaction.close();
        }
    }
}
