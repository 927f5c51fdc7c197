package io.stanchion.node.storage;

import io.stanchion.node.config.io.IoErrors;
import io.stanchion.platform.FileOperations;
import io.stanchion.platform.Platform;
import io.stanchion.platform.PrivateFiles;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A data directory that is deleted when this process ends. It is in {@code /dev/shm} if there is enough space, otherwise among the
 * temporary files.
 *
 * <p>Each process locks a file next to its directory. If a file is not locked, its process was killed, and the next process that starts
 * deletes the directory.
 */
public final class MemoryStore implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MemoryStore.class);
    private static final String PREFIX = "stanchion-memory-";
    private static final String LOCK = ".lock";
    private static final long FREE_MIN_BYTES = 512L << 20;

    /**
     * Part of the name of every store of this JVM; a dead process may have had the same process ID. The lock files of these stores must not be
     * opened again: closing any descriptor of a file releases the POSIX locks that the process has on it.
     */
    private static final String OWN_PREFIX = prefixOf(ProcessHandle.current().pid()) + UUID.randomUUID() + "-";

    private final Path directory;
    private final FileChannel lockFile;

    private MemoryStore(Path directory, FileChannel lockFile) {
        this.directory = directory;
        this.lockFile = lockFile;
    }

    public static MemoryStore create() throws IOException {
        return create(Platform.sharedMemory().filter(MemoryStore::hasFreeSpace).orElseGet(MemoryStore::temporary));
    }

    private static Path temporary() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /** @param base the directory that holds those of all processes */
    public static MemoryStore create(Path base) throws IOException {
        try {
            deleteThoseOfTheDead(base);
            while (true) {
                MemoryStore made = tryCreate(base, OWN_PREFIX + UUID.randomUUID());
                if (made != null) {
                    return made;
                }
            }
        } catch (IOException e) {
            throw new IOException(
                    "store: no directory for the memory store in " + base + ": " + IoErrors.ofWriting(e), e);
        }
    }

    private static String prefixOf(long pid) {
        return PREFIX + pid + "-";
    }

    /** The directory of another process on this machine; empty if it has none. */
    public static Optional<Path> of(long pid) {
        return Stream.concat(Platform.sharedMemory().stream(), Stream.of(temporary()))
                .flatMap(base -> directoriesIn(base, prefixOf(pid)))
                .findFirst();
    }

    private static Stream<Path> directoriesIn(Path base, String prefix) {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(base, prefix + "*")) {
            List<Path> directories = new ArrayList<>();
            found.forEach(directories::add);
            return directories.stream().filter(Files::isDirectory);
        } catch (IOException e) {
            return Stream.empty(); // there is no such base on this machine
        }
    }

    /** Null if another process deleted the new file before it was locked. */
    private static @Nullable MemoryStore tryCreate(Path base, String name) throws IOException {
        Path lockPath = base.resolve(name + LOCK);
        FileChannel lockFile = FileChannel.open(lockPath, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        FileLock lock = lockFile.tryLock();
        if (lock == null || !Files.exists(lockPath)) {
            lockFile.close();
            return null;
        }
        Path directory = PrivateFiles.createNewPrivateDirectory(base.resolve(name));
        log.debug("memory store in {}", directory);
        return new MemoryStore(directory, lockFile);
    }

    public Path directory() {
        return directory;
    }

    @Override
    public void close() throws IOException {
        Directories.delete(directory);
        Files.deleteIfExists(lockOf(directory));
        lockFile.close(); // last, because without the lock another process would delete the directory
    }

    private static boolean hasFreeSpace(Path base) {
        try {
            return Files.isDirectory(base)
                    && Files.isWritable(base)
                    && Files.getFileStore(base).getUsableSpace() >= FREE_MIN_BYTES;
        } catch (IOException e) {
            return false;
        }
    }

    private static void deleteThoseOfTheDead(Path base) throws IOException {
        List<Path> locks = FileOperations.list(base).stream()
                .filter(file -> isForeignLock(String.valueOf(file.getFileName())))
                .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.isWritable(file))
                .toList();
        for (Path lock : locks) {
            deleteIfDead(lock);
        }
    }

    private static boolean isForeignLock(String name) {
        return name.startsWith(PREFIX) && !name.startsWith(OWN_PREFIX) && name.endsWith(LOCK);
    }

    private static void deleteIfDead(Path lockPath) {
        try (FileChannel file = FileChannel.open(lockPath, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (DirectoryLock.tryLock(file) != null) {
                String name = String.valueOf(lockPath.getFileName());
                Directories.delete(lockPath.resolveSibling(name.substring(0, name.length() - LOCK.length())));
                Files.deleteIfExists(lockPath);
            }
        } catch (IOException e) {
            // another process is deleting it, or it belongs to another user
        }
    }

    private static Path lockOf(Path directory) {
        return directory.resolveSibling(directory.getFileName() + LOCK);
    }
}
