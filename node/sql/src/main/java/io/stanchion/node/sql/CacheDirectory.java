package io.stanchion.node.sql;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.DirectoryLock;
import io.stanchion.node.storage.MemoryStore;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a node whose store is a database. A stamp in it names the origin that the database had while the two were in sync.
 *
 * <p>The log of a cache is not forced to disk, so the stamp is only valid until the machine restarts. Each start removes the stamp, and the
 * first commit writes a new one. So a cache that makes a start fail is not used again.
 *
 * <p>The file {@code position} has the last commit of this cache. It tells whether the database still has everything that was acknowledged.
 */
final class CacheDirectory implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CacheDirectory.class);
    private static final String STAMP = "stamp";
    private static final String POSITION = "position";
    private static final String BOOT_ID = Platform.bootId().orElse("");

    private final Path root;
    private final @Nullable MemoryStore temporary;
    private final String foundStamp;

    /** Not a channel, which an interrupt of the mirror's thread would close. */
    private @Nullable RandomAccessFile positionFile;

    /** A state of the database: it has the changes up to this entry from the server with this origin. */
    record Position(long origin, long logIndex) {
        static final int BYTES = 2 * Long.BYTES;
    }

    private CacheDirectory(Path root, @Nullable MemoryStore temporary, String foundStamp) {
        this.root = root;
        this.temporary = temporary;
        this.foundStamp = foundStamp;
    }

    /** An empty directory that is deleted when it is closed, or by the next process if this one is killed. */
    static CacheDirectory temporary() throws IOException {
        MemoryStore store = MemoryStore.create(Path.of(System.getProperty("java.io.tmpdir")));
        return new CacheDirectory(store.directory(), store, "");
    }

    /** Creates the directory if it is missing. If a frozen former owner still uses it, the cache is a temporary one. */
    static CacheDirectory open(Path root) throws IOException {
        PrivateDirectory.create(root);
        try (DirectoryLock unused = DirectoryLock.take(root)) {
            Path file = root.resolve(STAMP);
            String stamp = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
            Files.deleteIfExists(file);
            return new CacheDirectory(root, null, stamp);
        } catch (DataDirectoryException inUse) {
            log.warn("STREAM: sql: another process uses {}, so the cache is a temporary directory", root);
            return temporary();
        }
    }

    Path root() {
        return root;
    }

    /** Whether this is the cache that has written the database with this origin, and is intact. */
    boolean isCacheOf(long origin) {
        return !BOOT_ID.isEmpty() && foundStamp.equals(stampOf(origin));
    }

    void stamp(long origin) throws IOException {
        if (temporary == null && !BOOT_ID.isEmpty()) {
            Files.writeString(root.resolve(STAMP), stampOf(origin));
        }
    }

    /** The next start loads the database. */
    void invalidate() throws IOException {
        Files.deleteIfExists(root.resolve(STAMP));
    }

    private static String stampOf(long origin) {
        return origin + " " + BOOT_ID;
    }

    /** Whether a node has ever been able to start with this directory. */
    boolean hasData() {
        return Files.exists(DataDirectory.logIn(root)) && !Files.exists(root.resolve(DataDirectory.UNFINISHED_RESTORE));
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
        Path real = root.toRealPath();
        Path kept = QuarantineDirectory.setAside(real, reason, Instant.now());
        PrivateDirectory.create(real);
        return kept;
    }

    void clear() throws IOException {
        List<Path> files;
        try (Stream<Path> listed = Files.list(root)) {
            files = listed.filter(file -> !file.endsWith(DirectoryLock.FILE)).toList();
        }
        Directories.delete(DataDirectory.logIn(root)); // first, so that a half-deleted cache counts as empty
        for (Path file : files) {
            Directories.delete(file);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (positionFile != null) {
            positionFile.close();
        }
        if (temporary != null) {
            temporary.close();
        }
    }
}
