package io.stanchion.node.sql;

import io.stanchion.node.cluster.DataDirectoryRestorer;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.DirectoryLock;
import io.stanchion.node.storage.PrivateDirectory;
import io.stanchion.node.storage.QuarantineDirectory;
import io.stanchion.platform.Platform;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a node whose store is a database. A stamp in it names the origin that the database had while the two were in sync.
 *
 * <p>The log of a cache is not forced to disk, so the stamp is only valid until the machine restarts. Without a valid stamp, only the messages in
 * RocksDB are reused. Each start replaces the stamp with the file {@code suspect}, and the first commit reverses that. So a cache that makes a
 * start fail is not used again.
 *
 * <p>The file {@code position} has the last commit that this cache has made or loaded. It tells whether the database still has everything that
 * was acknowledged.
 */
final class CacheDirectory implements AutoCloseable {
    private static final String SUSPECT = "suspect";
    private static final String STAMP = "stamp";
    private static final String POSITION = "position";
    private static final String BOOT_ID = Platform.bootId().orElse("");

    private final Path root;
    private @Nullable DirectoryLock lock;

    /** Not a channel, which an interrupt of the mirror's thread would close. */
    private @Nullable RandomAccessFile positionFile;

    /** A state of the database: it has the changes up to this entry from the server with this origin. */
    record Position(long origin, long logIndex) {
        static final int BYTES = 2 * Long.BYTES;
    }

    private CacheDirectory(Path root) {
        this.root = root;
    }

    /**
     * Creates the directory if it is missing, and locks it.
     *
     * @throws DataDirectoryException if another process uses it
     */
    static CacheDirectory open(Path root) throws IOException {
        PrivateDirectory.create(root);
        CacheDirectory directory = new CacheDirectory(root);
        directory.lock = DirectoryLock.take(root);
        try {
            DataDirectoryRestorer.recoverDatabase(root);
            return directory;
        } catch (IOException e) {
            directory.close();
            throw e;
        }
    }

    Path root() {
        return root;
    }

    /** Whether this is the cache that has written the database with this origin, and is intact. */
    boolean isCacheOf(long origin) throws IOException {
        Path file = root.resolve(STAMP);
        return !BOOT_ID.isEmpty()
                && Files.exists(file)
                && Files.readString(file, StandardCharsets.ISO_8859_1).equals(stampOf(origin));
    }

    void stamp(long origin) throws IOException {
        Files.deleteIfExists(root.resolve(SUSPECT));
        Files.writeString(root.resolve(STAMP), stampOf(origin));
    }

    /** Nothing of this cache is reused, unless it gets a stamp. */
    void markSuspect() throws IOException {
        invalidate();
        Files.writeString(root.resolve(SUSPECT), "");
    }

    boolean isSuspect() {
        return Files.exists(root.resolve(SUSPECT)) || Files.exists(root.resolve(QuarantineDirectory.MARK));
    }

    /** The next start compares the messages with the database, and loads everything else. */
    void invalidate() throws IOException {
        Files.deleteIfExists(root.resolve(STAMP));
    }

    private static String stampOf(long origin) {
        return origin + " " + BOOT_ID;
    }

    /** Whether a node can start with this directory. The cache of a standby has no Raft log. */
    boolean isComplete() {
        return Files.exists(DataDirectoryRestorer.identityIn(root)) && Files.exists(DataDirectory.logIn(root));
    }

    boolean hasData() throws IOException {
        return isComplete()
                || (Files.exists(DataDirectory.databaseIn(root)) && position().isPresent());
    }

    /** Empty if the file is missing or damaged. */
    Optional<Position> position() throws IOException {
        Path file = root.resolve(POSITION);
        if (!Files.exists(file) || Files.size(file) != Position.BYTES) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        return Optional.of(new Position(bytes.getLong(), bytes.getLong()));
    }

    /** Overwrites the position in place. Like the log, it is not forced to disk. */
    synchronized void setPosition(Position position) throws IOException {
        if (positionFile == null) {
            positionFile = new RandomAccessFile(root.resolve(POSITION).toFile(), "rw");
        }
        positionFile.seek(0);
        positionFile.write(ByteBuffer.allocate(Position.BYTES)
                .putLong(position.origin)
                .putLong(position.logIndex)
                .array());
    }

    /** Leaves an empty cache, and returns where the data is now. */
    Path quarantine(String reason) throws IOException {
        close();
        Path real = root.toRealPath();
        Path kept = QuarantineDirectory.setAside(real, reason, Instant.now());
        PrivateDirectory.create(real);
        lock = DirectoryLock.take(root);
        return kept;
    }

    /** Deletes the Raft log and all else that {@link DirectoryLoader} creates anew. */
    void keepOnlyDatabase() throws IOException {
        invalidate();
        Files.deleteIfExists(DataDirectoryRestorer.identityIn(root)); // so that a half-deleted log is never used
        Set<Path> kept = Set.of(
                DataDirectory.databaseIn(root),
                root.resolve(POSITION),
                root.resolve(SUSPECT),
                root.resolve(DirectoryLock.FILE));
        List<Path> files;
        try (Stream<Path> listed = Files.list(root)) {
            files = listed.filter(file -> !kept.contains(file)).toList();
        }
        for (Path file : files) {
            Directories.delete(file);
        }
    }

    void clear() throws IOException {
        keepOnlyDatabase();
        closePosition();
        Files.deleteIfExists(root.resolve(POSITION)); // so that a half-deleted database counts as empty
        Directories.delete(DataDirectory.databaseIn(root));
        Files.deleteIfExists(root.resolve(SUSPECT));
    }

    /** Leaves the lock to the code that opens this as a data directory. */
    void unlock() throws IOException {
        if (lock != null) {
            lock.close();
            lock = null;
        }
    }

    private synchronized void closePosition() throws IOException {
        if (positionFile != null) {
            positionFile.close();
            positionFile = null;
        }
    }

    @Override
    public void close() throws IOException {
        closePosition();
        unlock();
    }
}
