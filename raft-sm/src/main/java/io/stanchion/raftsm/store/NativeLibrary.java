package io.stanchion.raftsm.store;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the native library of RocksDB. An unpacked archive of Stanchion has it as a file in {@code java.library.path},
 * which saves a start the 0.1 s of CPU time that unpacking takes.
 *
 * <p>Otherwise the library is in a jar. RocksDB itself would unpack it into the temporary directory and delete it when
 * the process ends, so each killed process would leave 17 MB behind. This class deletes the file as soon as it is
 * loaded; a mapped file needs no name. It also deletes what a process left that was killed while it unpacked.
 */
final class NativeLibrary {
    private static final Logger log = LoggerFactory.getLogger(NativeLibrary.class);
    private static final String PACKED = Environment.getJniLibraryFileName("rocksdb");

    /** The file name that {@link RocksDB#loadLibrary(List)} expects. */
    private static final String UNPACKED = Environment.getJniLibraryFileName("rocksdbjni");

    /** The file name that the JVM looks for in {@code java.library.path}. On Windows it lacks the prefix "lib" of the packed one. */
    private static final String LOADED = System.mapLibraryName(Environment.getJniLibraryName("rocksdb"));

    private static final String DIRECTORY_PREFIX = "stanchion-rocksdb-";

    /** Unpacking takes a fraction of a second, so an older directory is abandoned. */
    private static final Duration UNPACKING_MAX = Duration.ofMinutes(10);

    private static final Object loading = new Object();
    private static boolean isLoaded;

    private NativeLibrary() {}

    /**
     * Loads it, unless this process has it already. Any thread.
     *
     * @throws IllegalStateException if there is none for this operating system and processor
     */
    static void load() {
        synchronized (loading) {
            if (!isLoaded) {
                loadOnce();
                isLoaded = true;
            }
        }
    }

    /** If unpacking fails, falls back to RocksDB's own loader. */
    private static void loadOnce() {
        if (isUnpacked(System.getProperty("java.library.path", ""))) {
            RocksDB.loadLibrary();
            return;
        }
        try {
            loadFromJar();
        } catch (IOException | UnsatisfiedLinkError e) {
            log.debug("falling back to RocksDB's own library loader", e);
            RocksDB.loadLibrary();
        }
    }

    /** @param directories separated as in {@code java.library.path} */
    static boolean isUnpacked(String directories) {
        return Arrays.stream(directories.split(File.pathSeparator, -1))
                .filter(directory -> !directory.isEmpty())
                .anyMatch(directory -> new File(directory, PACKED).exists() || new File(directory, LOADED).exists());
    }

    private static void loadFromJar() throws IOException {
        try (InputStream packed = RocksDB.class.getClassLoader().getResourceAsStream(PACKED)) {
            if (packed == null) {
                throw new IllegalStateException(
                        "this installation is for another operating system or processor: it has no " + PACKED
                                + "; install the archive for this machine, or add the complete jar of RocksDB to lib");
            }
            Path directory = Files.createTempDirectory(DIRECTORY_PREFIX);
            deleteAbandoned(
                    Path.of(System.getProperty("java.io.tmpdir")),
                    Instant.now().minus(UNPACKING_MAX),
                    Files.getOwner(directory));
            Path unpacked = directory.resolve(UNPACKED);
            try {
                Files.copy(packed, unpacked);
                RocksDB.loadLibrary(List.of(directory.toString()));
            } finally {
                deleteUnpacked(directory);
            }
        }
    }

    /** Deletes this user's unpacking directories that were last modified before {@code since}. */
    static void deleteAbandoned(Path temporary, Instant since, UserPrincipal user) {
        try (Stream<Path> all = Files.list(temporary)) {
            all.filter(directory -> String.valueOf(directory.getFileName()).startsWith(DIRECTORY_PREFIX))
                    .filter(directory -> Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS))
                    .forEach(directory -> deleteIfUnchanged(directory, since, user));
        } catch (IOException | UncheckedIOException e) {
            log.debug("cannot list the directories of killed processes", e);
        }
    }

    private static void deleteIfUnchanged(Path directory, Instant since, UserPrincipal user) {
        try {
            if (Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(user)
                    && Files.getLastModifiedTime(directory, LinkOption.NOFOLLOW_LINKS)
                            .toInstant()
                            .isBefore(since)) {
                deleteUnpacked(directory);
            }
        } catch (IOException e) {
            log.debug("cannot examine {}", directory, e);
        }
    }

    /** Windows cannot delete a library while it is loaded. A later process deletes it then. */
    private static void deleteUnpacked(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(UNPACKED));
            Files.delete(directory);
        } catch (IOException e) {
            log.debug("cannot delete {}", directory, e);
        }
    }
}
