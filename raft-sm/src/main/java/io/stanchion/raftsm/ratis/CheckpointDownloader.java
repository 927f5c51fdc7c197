package io.stanchion.raftsm.ratis;

import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.store.CheckpointSource;
import io.stanchion.raftsm.store.CheckpointStaging;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads checkpoints on the thread {@code checkpoint-pull}, because that may take minutes. Thread-safe.
 */
final class CheckpointDownloader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CheckpointDownloader.class);

    private final CheckpointStaging area;
    private final CheckpointSource source;
    private final RoleListener role;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1), Threads.daemons("checkpoint-pull"));

    CheckpointDownloader(CheckpointStaging area, CheckpointSource source, RoleListener role) {
        this.area = area;
        this.source = source;
        this.role = role;
    }

    /**
     * Ratis requests one checkpoint at a time. The future fails if none is available, and Ratis retries with the next
     * heartbeat.
     */
    CompletableFuture<LogPosition> pull(String leaderNodeId, long atLeastIndex) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return pullNow(leaderNodeId, atLeastIndex);
                    } catch (IOException | RuntimeException e) {
                        log.warn("no checkpoint from {}: {}", leaderNodeId, e.toString());
                        if (e instanceof DecryptionException) { // another checkpoint of that node would be no better
                            role.onFault("the leader's checkpoint is of no use: " + e.getMessage(), e);
                        }
                        throw new CompletionException(e);
                    }
                },
                thread);
    }

    private LogPosition pullNow(String leaderNodeId, long atLeastIndex) throws IOException {
        log.info("pulling a checkpoint from {} at index {} or later", leaderNodeId, atLeastIndex);
        LogPosition announced = source.pull(leaderNodeId, atLeastIndex, area.newIncoming());
        LogPosition accepted = area.accept(announced, atLeastIndex);
        log.info("pulled a checkpoint at term {} index {}", accepted.term(), accepted.index());
        return accepted;
    }

    /** Interrupts a running download. Its files are deleted before the next download. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
