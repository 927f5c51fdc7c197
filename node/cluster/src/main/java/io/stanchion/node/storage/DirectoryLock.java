package io.stanchion.node.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Keeps other processes out of a data directory. The file {@code lock} stays there when it is closed. */
public final class DirectoryLock implements AutoCloseable {
    public static final String FILE = "lock";

    private static final long TIMEOUT_MILLIS = 3_000;
    private static final long RETRY_NANOS = 20_000_000;

    /**
     * The locks of this JVM, by file key. Their files must not be opened again: closing any descriptor of a file releases the POSIX locks that
     * the process has on it. Guarded by itself.
     */
    private static final Map<Object, DirectoryLock> held = new HashMap<>();

    private final FileChannel file;
    private final Object key;

    private DirectoryLock(FileChannel file, Object key) {
        this.file = file;
        this.key = key;
    }

    /**
     * Waits a moment, because the old process may still be stopping when a node is restarted.
     *
     * @throws DataDirectoryException if another process uses the directory
     */
    public static DirectoryLock take(Path root) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (true) {
            DirectoryLock lock = tryTake(root.resolve(FILE));
            if (lock != null) {
                return lock;
            }
            if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
                throw new DataDirectoryException(
                        "data directory " + root + " is in use by another process; stop it or choose another with dir");
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /** Null if the file is locked. */
    static @Nullable DirectoryLock tryTake(Path path) throws IOException {
        synchronized (held) {
            if (Files.exists(path) && held.containsKey(keyOf(path))) {
                return null;
            }
            FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try {
                if (tryLock(file) != null) {
                    DirectoryLock lock = new DirectoryLock(file, keyOf(path));
                    held.put(lock.key, lock);
                    return lock;
                }
            } catch (IOException e) {
                file.close();
                throw e;
            }
            file.close();
            return null;
        }
    }

    private static Object keyOf(Path path) throws IOException {
        Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        return key == null ? path.toRealPath() : key;
    }

    static @Nullable FileLock tryLock(FileChannel file) throws IOException {
        try {
            return file.tryLock();
        } catch (OverlappingFileLockException e) {
            return null; // held through another class loader
        }
    }

    /** Closing the file releases the lock. */
    @Override
    public void close() throws IOException {
        synchronized (held) {
            held.remove(key, this);
            file.close();
        }
    }
}
