package io.stanchion.raftsm.store;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches blocks from object storage into the {@link BlockCache}, on the threads {@code tier-fetch}. Accounts and their users take turns.
 * Thread-safe; no method blocks.
 *
 * <p>A download that is not finished has a tick each second. The tick wakes the readers, which ask again if they still need the block. It repeats
 * a failed download, and drops a download without readers. So the readers bound the queue, and the threads end by themselves.
 */
final class BlockFetcher {
    private static final Logger log = LoggerFactory.getLogger(BlockFetcher.class);

    /** {@link MemoryPool#TIER_DOWNLOADS} has room for this many blocks of 2 MB, each before and after decoding. */
    private static final ConcurrencyLimits DOWNLOADS = new ConcurrencyLimits(8, 6, 5);

    private static final int AHEAD_BLOCKS = 4;
    private static final long TICK_MILLIS = 1_000;
    private static final int BACKOFF_TICKS_MAX = 5;
    private static final int HANGING_REQUESTS_MIN = 3;
    private static final long HANGING_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final String NO_ANSWER = "the object store has not answered yet";

    private final Database database;
    private final BlockCache cache = new BlockCache(MemoryPool.TIER_CACHE.fixedBytes());
    private final FairExecutor threads = new FairExecutor(Threads.numberedDaemons("tier-fetch"), DOWNLOADS);
    private volatile @Nullable RemoteStorage storage;

    /** Changed with the lock of this object. Monitoring scans it without the lock. */
    private final Map<ObjectBlock, Download> downloads = new ConcurrentHashMap<>();

    // Guarded by this.
    private final Map<Download, Long> runningSinceNanos = new HashMap<>();
    private long succeededNanos = System.nanoTime();
    private long nextWarningNanos = succeededNanos;
    private long fetchedBlocks;
    private long fetchedBytes;
    private long failedAttempts;

    /** Guarded by the lock of the fetcher. */
    private final class Download implements Runnable {
        final ObjectBlock block;
        final String account;
        final Object user;
        final long sinceNanos = System.nanoTime();
        List<Runnable> readers = new ArrayList<>();
        int failures;
        int ticksUntilRetry;
        String problem = NO_ANSWER;

        /** Whether the last tick has found readers. */
        volatile boolean isOverdue;

        Download(ObjectBlock block, String account, Object user) {
            this.block = block;
            this.account = account;
            this.user = user;
        }

        List<Runnable> takeReaders() {
            List<Runnable> taken = readers;
            readers = new ArrayList<>();
            return taken;
        }

        @Override
        public void run() {
            attempt(this);
        }
    }

    BlockFetcher(Database database) {
        this.database = database;
    }

    void use(@Nullable RemoteStorage given) {
        storage = given;
    }

    BlockCache cache() {
        return cache;
    }

    /** The cached run or hole with this sequence. The first read of a block may start read-ahead. */
    @Nullable
    PutRun at(long channelId, long sequence) {
        BlockCache.Entry entry = cache.at(channelId, sequence);
        if (entry == null) {
            return null;
        }
        if (entry.markRead() && threads.waiting(entry.account) == 0 && cache.shouldReadAhead(entry)) {
            entry.following.forEach(next -> fetch(next, entry.account, entry.user, () -> {}));
        }
        return entry.at(sequence);
    }

    /** See {@link NotFetchedException#fetch}. */
    void fetch(ObjectBlock block, String account, Object user, Runnable onRetry) {
        if (cache.has(block)) {
            onRetry.run();
            return;
        }
        Download created = new Download(block, account, user);
        Download existing;
        synchronized (this) {
            existing = downloads.putIfAbsent(block, created);
            (existing == null ? created : existing).readers.add(onRetry);
        }
        if (existing == null) {
            threads.execute(account, user, created);
            scheduleTick(created);
        }
    }

    private void scheduleTick(Download download) {
        CompletableFuture.delayedExecutor(TICK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> tick(download));
    }

    private void tick(Download download) {
        List<Runnable> readers;
        boolean isOver;
        boolean isRepeated;
        synchronized (this) {
            readers = download.takeReaders();
            download.isOverdue = !readers.isEmpty();
            isOver = readers.isEmpty() && !runningSinceNanos.containsKey(download);
            isRepeated = download.ticksUntilRetry == 1;
            download.ticksUntilRetry = Math.max(0, download.ticksUntilRetry - 1);
            if (isOver) {
                downloads.remove(download.block, download);
            }
        }
        if (isOver) {
            threads.cancel(download);
            return;
        } else if (isRepeated) {
            threads.execute(download.account, download.user, download);
        } else if (!readers.isEmpty() && System.nanoTime() - download.sinceNanos > HANGING_NANOS) {
            warn(download.block, problem(download.block));
        }
        scheduleTick(download);
        readers.forEach(Runnable::run);
    }

    /** Keeps only the text of a failure, so that nothing from the storage can look like corruption of this node. */
    private void attempt(Download download) {
        ObjectBlock block = download.block;
        synchronized (this) {
            runningSinceNanos.put(download, System.nanoTime());
        }
        try {
            cache.add(new BlockCache.Entry(block, read(block), blocksAfter(block), download.account, download.user));
        } catch (NoSuchFileException e) {
            onFailure(
                    download,
                    "the object " + block.object().key()
                            + " does not exist; check tiered_storage.url, or restore the object from a copy");
            return;
        } catch (IOException | RuntimeException e) {
            onFailure(download, Objects.requireNonNullElse(e.getMessage(), e.toString()));
            return;
        }
        onSuccess(download).forEach(Runnable::run);
    }

    private List<PutRun> read(ObjectBlock block) throws IOException {
        RemoteStorage from = storage;
        if (from == null) {
            throw new IOException(
                    "no object store is configured; use a configuration with the tiered_storage block of the cluster");
        }
        byte[] bytes = from.get(block.object().key(), block.offset(), block.length());
        return ObjectFormat.decode(block, bytes, database.codec());
    }

    /** Looked up now, because the thread that starts read-ahead must not wait for the disk. */
    private List<ObjectBlock> blocksAfter(ObjectBlock block) {
        List<ObjectBlock> following = new ArrayList<>();
        Lock open = database.use();
        try (RunCursor cursor = database.cursor(block.channelId(), 0)) {
            ObjectBlock next = block;
            while (next != null && following.size() < AHEAD_BLOCKS) {
                next = cursor.seek(next.last() + 1) ? cursor.offloaded() : null;
                if (next != null) {
                    following.add(next);
                }
            }
        } catch (CorruptMessageException e) {
            log.debug("no read-ahead after {}", block, e); // the reader that gets there reports the corruption
        } finally {
            open.unlock();
        }
        return following;
    }

    private synchronized List<Runnable> onSuccess(Download download) {
        runningSinceNanos.remove(download);
        downloads.remove(download.block, download);
        succeededNanos = System.nanoTime();
        fetchedBlocks++;
        fetchedBytes += download.block.length();
        return download.takeReaders();
    }

    private void onFailure(Download download, String problem) {
        synchronized (this) {
            runningSinceNanos.remove(download);
            download.problem = problem;
            download.failures++;
            download.ticksUntilRetry = Math.min(download.failures, BACKOFF_TICKS_MAX);
            failedAttempts++;
        }
        warn(download.block, problem);
    }

    private void warn(ObjectBlock block, String problem) {
        synchronized (this) {
            if (System.nanoTime() - nextWarningNanos < 0) {
                return;
            }
            nextWarningNanos = System.nanoTime() + WARNING_INTERVAL_NANOS;
        }
        log.warn(
                "tiered storage: readers wait for {} {} to {} in the object {}: {}",
                block.channelId() < LargeMessageReference.DATA_ID_MIN ? "the messages" : "a large message's chunks",
                block.first(),
                block.last(),
                block.object().key(),
                problem);
    }

    /** Whether several requests have been open for seconds, and no other request has succeeded in that time. */
    synchronized boolean isHanging() {
        long before = System.nanoTime() - HANGING_NANOS;
        return succeededNanos - before < 0
                && runningSinceNanos.values().stream()
                                .filter(since -> since - before < 0)
                                .count()
                        >= HANGING_REQUESTS_MIN;
    }

    synchronized int failures(ObjectBlock block) {
        Download download = downloads.get(block);
        return download == null ? 0 : download.failures;
    }

    synchronized String problem(ObjectBlock block) {
        Download download = downloads.get(block);
        return download == null ? NO_ANSWER : download.problem;
    }

    /** The longest present wait for one of these blocks; 0 below a second. */
    long waitMillis(Predicate<ObjectBlock> which) {
        return downloads.values().stream()
                .filter(download -> download.isOverdue && which.test(download.block))
                .mapToLong(download -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - download.sinceNanos))
                .max()
                .orElse(0);
    }

    FetchStats stats() {
        long waitMillis = waitMillis(block -> true);
        synchronized (this) {
            return new FetchStats(fetchedBlocks, fetchedBytes, failedAttempts, cache.bytes(), waitMillis);
        }
    }
}
