package io.stanchion.node.sql.store;

import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.DirectoryLock;
import io.stanchion.node.storage.MemoryStore;
import io.stanchion.node.storage.PrivateDirectory;
import io.stanchion.platform.Platform;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a node whose store is a database. A stamp in it names the origin that the database had while the two were in sync.
 *
 * <p>The log of a cache is not forced to disk, so the stamp is only valid until the machine restarts. Each start removes the stamp, and the
 * first commit writes a new one. So a cache that makes a start fail is not used again.
 */
final class CacheDirectory implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CacheDirectory.class);
    private static final String STAMP = "stamp";
    private static final String BOOT_ID = Platform.bootId().orElse("");

    private final Path root;
    private final @Nullable MemoryStore temporary;
    private final String foundStamp;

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

    void clear() throws IOException {
        List<Path> files;
        try (Stream<Path> listed = Files.list(root)) {
            files = listed.filter(file -> !file.endsWith(DirectoryLock.FILE)).toList();
        }
        for (Path file : files) {
            Directories.delete(file);
        }
    }

    @Override
    public void close() throws IOException {
        if (temporary != null) {
            temporary.close();
        }
    }
}
