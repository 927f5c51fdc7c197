package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.thread.ThreadOwner;
import io.stanchion.thread.Threads;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Writes to RocksDB on the thread {@code store-writer}, so that apply does not wait for slow writes. The apply thread passes one batch at a
 * time; entries that are applied meanwhile go into the next batch.
 */
final class StoreWriter implements AutoCloseable {
    /** The apply thread's batch, its flush, and requests for checkpoints. More are refused. */
    private static final int JOBS_MAX = 16;

    /**
     * How long a batch waits before it is written. On a quiet cluster each entry would otherwise cost a write of its own, and on a busy one
     * the row of each channel would be written for every few messages. Nothing depends on the write: the Raft log has the entries, and
     * readers find them in memory.
     */
    private static final long GATHER_NANOS = 100_000_000L;

    /**
     * A message of one byte changes the row of its stream, which may have 128 KB of metadata. So a batch with large rows waits longer, and
     * they are rewritten at about 4 MB per second at most.
     */
    private static final long NANOS_PER_EXCESS_BYTE = 250;

    private static final int ORDINARY_ROW_BYTES_MAX = 1 << 10;
    private static final long GATHER_NANOS_MAX = 10_000_000_000L;

    private final Database database;
    private final RunStore runs;
    private final Trimmer trimmer;
    private final Consumer<Throwable> onFault;
    private final ApplyBatch.RunBuffer buffer = new ApplyBatch.RunBuffer();
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(JOBS_MAX),
            job -> Threads.newThread("store-writer", job));
    private final ThreadOwner owner = new ThreadOwner();

    /** Whether a thread waits for the batch, so that it must be written at once. */
    private volatile boolean hurried;

    private volatile @Nullable Thread gathering;
    private volatile LogPosition written;
    private volatile CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);

    /** Whether a flush in the background is asked for and has not begun. */
    private final AtomicBoolean flushWaits = new AtomicBoolean();

    StoreWriter(Database database, RunStore runs, Trimmer trimmer, LogPosition written, Consumer<Throwable> onFault) {
        this.database = database;
        this.runs = runs;
        this.trimmer = trimmer;
        this.written = written;
        this.onFault = onFault;
    }

    boolean isIdle() {
        return writing.isDone();
    }

    /**
     * Waits until the last batch is written.
     *
     * @throws CompletionException if that failed: the database lacks it, and nothing may be written any more
     */
    void awaitIdle() {
        hurry();
        writing.join();
    }

    /** Called by the apply thread only, when this is idle. */
    void write(ApplyBatch batch) {
        hurried = false;
        writing = run(() -> {
            gather(gatherNanosOf(batch.rows()));
            writeNow(batch);
        });
    }

    static long gatherNanosOf(List<ChangeSet.Row> rows) {
        long excessBytes = 0;
        for (ChangeSet.Row row : rows) {
            ByteString value = row.value();
            excessBytes += value == null ? 0 : Math.max(0, value.size() - ORDINARY_ROW_BYTES_MAX);
        }
        return Math.max(GATHER_NANOS, Math.min(GATHER_NANOS_MAX, NANOS_PER_EXCESS_BYTE * excessBytes));
    }

    private void gather(long nanos) {
        gathering = Thread.currentThread();
        long began = System.nanoTime();
        for (long passed = 0; passed < nanos && !hurried; passed = System.nanoTime() - began) {
            LockSupport.parkNanos(this, nanos - passed);
        }
        gathering = null;
    }

    private void hurry() {
        hurried = true;
        LockSupport.unpark(gathering);
    }

    private void writeNow(ApplyBatch changes) throws RocksDBException {
        assert owner.isCurrent();
        try (WriteBatch batch = new WriteBatch()) {
            changes.writeTo(batch, database, trimmer, buffer);
            database.write(batch);
        }
        runs.written(changes.runs());
        written = changes.position();
    }

    /** Everything written by then goes to disk. */
    CompletableFuture<Void> flush() {
        hurry();
        return run(this::flushNow);
    }

    /**
     * Flushes in the background. Calls that come before the flush has begun are covered by it, so that a slow disk cannot fill the queue.
     */
    void flush(Runnable whenDone) {
        if (!flushWaits.compareAndSet(false, true)) {
            return;
        }
        hurry();
        thread.execute(() -> {
            flushWaits.set(false);
            try {
                flushNow();
                whenDone.run();
            } catch (RocksDBException | RuntimeException | Error e) {
                onFault.accept(e);
            }
        });
    }

    private void flushNow() throws RocksDBException {
        deleteTrimmedNow();
        database.flush();
    }

    /** Writes the range deletes that were deferred, after the batches that were passed so far. Called by any thread. */
    CompletableFuture<Void> deleteTrimmed() {
        return run(this::deleteTrimmedNow);
    }

    private void deleteTrimmedNow() throws RocksDBException {
        assert owner.isCurrent();
        try (WriteBatch batch = new WriteBatch()) {
            trimmer.trimAll(batch);
            database.write(batch);
        }
    }

    private CompletableFuture<Void> run(Job job) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        job.run();
                    } catch (RocksDBException | RuntimeException | Error e) {
                        onFault.accept(e);
                        throw new CompletionException(e);
                    }
                },
                thread);
    }

    @FunctionalInterface
    private interface Job {
        void run() throws RocksDBException;
    }

    /** Runs this between two batches, with the position of the last. If it fails nothing is lost. */
    <T> CompletableFuture<T> runBetweenBatches(PositionedJob<T> job) {
        hurry();
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return job.run(written);
                    } catch (RocksDBException e) {
                        throw new CompletionException(e);
                    }
                },
                thread);
    }

    @FunctionalInterface
    interface PositionedJob<T> {
        T run(LogPosition written) throws RocksDBException;
    }

    @Override
    public void close() {
        hurry();
        thread.shutdown();
        awaitTermination(thread);
    }

    /** Waits even if interrupted, because the database must not be closed under a running job. */
    static void awaitTermination(ExecutorService thread) {
        boolean interrupted = false;
        while (true) {
            try {
                if (thread.awaitTermination(1, TimeUnit.MINUTES)) {
                    break;
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
