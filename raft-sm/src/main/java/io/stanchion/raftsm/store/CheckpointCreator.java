package io.stanchion.raftsm.store;

import io.stanchion.raftsm.cipher.Encryption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes checkpoints of this node's database, for other nodes and for backups. Thread-safe. */
final class CheckpointCreator {
    private static final Logger log = LoggerFactory.getLogger(CheckpointCreator.class);

    /** Most checkpoints that can be open at a time: one per node that catches up. */
    private static final int OPEN_MAX = 4;

    private final Path directory;
    private final Semaphore permits = new Semaphore(OPEN_MAX);
    private final Semaphore backupPermit = new Semaphore(1);
    private final AtomicLong numbers = new AtomicLong();

    /** The open checkpoints for other nodes. */
    private final Map<Long, LogPosition> open = new ConcurrentHashMap<>();

    /** The directories of closed checkpoints that still have files. Guarded by this. */
    private final Set<Path> undeleted = new HashSet<>();

    /** @param directory on the same file system as the database; what an earlier process left in it is deleted */
    CheckpointCreator(Path directory) throws IOException {
        this.directory = directory;
        Directories.delete(directory);
        Files.createDirectories(directory);
    }

    /**
     * Creates a checkpoint; blocks until its files exist. Close it as soon as they are copied, because the log is kept for it until then.
     */
    Checkpoint create(Database database, StoreWriter writer) throws IOException {
        if (!permits.tryAcquire()) {
            throw new IOException("already " + OPEN_MAX + " checkpoints are being copied");
        }
        long number = numbers.incrementAndGet();
        Path target = directory.resolve(Long.toString(number));
        try {
            LogPosition position = create(target, database, writer);
            open.put(number, position);
            return new Checkpoint(target, position, () -> {
                forget(number);
                delete(target);
            });
        } catch (IOException | RuntimeException e) {
            permits.release();
            throw e;
        }
    }

    /**
     * Creates a checkpoint for a backup; blocks until its files exist. There is one at a time, and it does not count
     * against the limit for nodes that catch up. The log is not kept for it.
     */
    Checkpoint createForBackup(Database database, StoreWriter writer) throws IOException {
        if (!backupPermit.tryAcquire()) {
            throw new IOException("another backup is being taken from this node");
        }
        Path target = directory.resolve(Long.toString(numbers.incrementAndGet()));
        AtomicBoolean isOpen = new AtomicBoolean(true);
        try {
            return new Checkpoint(target, create(target, database, writer), () -> {
                if (isOpen.getAndSet(false)) {
                    backupPermit.release();
                }
                delete(target);
            });
        } catch (IOException | RuntimeException e) {
            backupPermit.release();
            throw e;
        }
    }

    private static LogPosition create(Path target, Database database, StoreWriter writer) throws IOException {
        try {
            return writer.<LogPosition>runBetweenBatches(written -> {
                        database.checkpoint(target);
                        return written;
                    })
                    .join();
        } catch (CompletionException e) {
            throw new IOException("can't make a checkpoint: " + e.getMessage(), e);
        }
    }

    private void forget(long number) {
        if (open.remove(number) != null) {
            permits.release();
        }
    }

    /** Windows may refuse to delete a link while the database has the file open. So this also retries what earlier calls have left. */
    private synchronized void delete(Path checkpoint) {
        undeleted.add(checkpoint);
        undeleted.removeIf(CheckpointCreator::tryDeleteFiles);
        if (undeleted.contains(checkpoint)) {
            log.warn("cannot delete all files of {} yet; the next checkpoint or start tries again", checkpoint);
        }
    }

    /** Continues after a failure, because each remaining link keeps the space of a file that the database has deleted. */
    private static boolean tryDeleteFiles(Path checkpoint) {
        try (Stream<Path> files = Files.list(checkpoint)) {
            files.forEach(CheckpointCreator::tryDelete);
        } catch (IOException | UncheckedIOException e) {
            log.debug("cannot list {}", checkpoint, e);
        }
        return tryDelete(checkpoint);
    }

    private static boolean tryDelete(Path file) {
        try {
            Files.deleteIfExists(file);
            return true;
        } catch (IOException e) {
            log.debug("cannot delete {}", file, e);
            return false;
        }
    }

    /** Whether a checkpoint is open, for another node or for a backup. */
    boolean hasOpen() {
        return permits.availablePermits() < OPEN_MAX || backupPermit.availablePermits() == 0;
    }

    /** The index of the oldest checkpoint that is not closed yet. */
    OptionalLong oldestOpen() {
        return open.isEmpty()
                ? OptionalLong.empty()
                : open.values().stream().mapToLong(LogPosition::index).min();
    }

    /** Opens a directory that should hold a checkpoint, and returns its position. */
    static LogPosition positionOf(Path checkpoint, Encryption encryption) throws IOException {
        try (Database database = Database.openReadOnly(checkpoint, encryption)) {
            return database.position();
        }
    }
}
