package io.stanchion.node.storage;

import io.stanchion.node.config.io.IoErrors;
import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.cipher.Encryption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The right to be active on a shared data directory: a file lock, and a lease for the case that the lock fails.
 *
 * <p>A network file system takes the lock from a machine that does not respond, and does not tell the process. So the owner writes its ID to
 * the file {@code ft-owner}, and may append and acknowledge only for the time of a lease after it has last read its own ID there. A new owner
 * writes its ID, and waits for that time before it reads the log. So it reads every entry that the old owner has acknowledged.
 */
public final class SharedDirectoryLock implements StoreLock {
    private static final Logger log = LoggerFactory.getLogger(SharedDirectoryLock.class);

    static final String LOCK_FILE = "ft-lock";
    static final String OWNER_FILE = "ft-owner";
    private static final String SEGMENT_COPY = "ft-segment" + AtomicFileWriter.NEXT;

    /** Longer than the interval of {@link #verify}, so that {@link #guardWrite} rarely reads the file. Adds to each failover. */
    static final Duration LEASE = Duration.ofMillis(400);

    private final Path root;
    private final byte[] ownerId;
    private final LongSupplier nanoTime;
    private @Nullable DirectoryLock lock;
    private boolean wasHeldByAnother;
    private long earlierLeaseEndNanos;
    private volatile boolean isClaimed;
    private volatile long leaseEndNanos;

    /** @param ownerId differs between all processes that ever use the directory */
    SharedDirectoryLock(Path root, String ownerId, LongSupplier nanoTime) {
        this.root = root;
        this.ownerId = (ownerId + "\n").getBytes(StandardCharsets.UTF_8);
        this.nanoTime = nanoTime;
    }

    /**
     * Creates the directory if it does not exist. Does not acquire the lock.
     *
     * @param ownerId differs between all processes that ever use the directory
     * @throws DataDirectoryException if this process could not open the directory when it becomes active
     */
    public static SharedDirectoryLock open(
            Path root, String clusterId, String nodeId, Encryption encryption, String ownerId)
            throws DataDirectoryException {
        DataDirectory.createWritable(root);
        DataDirectory.check(root, clusterId, nodeId, encryption);
        return new SharedDirectoryLock(root, ownerId, System::nanoTime);
    }

    /** Whether a fault-tolerance group uses the directory, or has used it. */
    public static boolean isShared(Path root) {
        return Files.exists(root.resolve(LOCK_FILE));
    }

    static boolean isOwn(String name) {
        return name.equals(LOCK_FILE) || name.equals(OWNER_FILE) || name.equals(SEGMENT_COPY);
    }

    @Override
    public boolean tryAcquire() throws IOException {
        if (lock == null) {
            lock = DirectoryLock.tryTake(root.resolve(LOCK_FILE));
        }
        if (lock == null) {
            wasHeldByAnother = true;
            return false;
        }
        // Without that proof of working locks, an owner may be running. It stays undisturbed until the probe for rivals
        // has ended.
        if (wasHeldByAnother) {
            claim();
        }
        return true;
    }

    /** Overwrites the file in place: an NFS client checks the content at each open, but caches the inode that a name stands for. */
    private void claim() throws IOException {
        Path file = root.resolve(OWNER_FILE);
        boolean hadOwner = Files.exists(file);
        Files.write(
                file,
                ownerId,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        long now = nanoTime.getAsLong();
        earlierLeaseEndNanos = hadOwner ? now + LEASE.toNanos() : now;
        leaseEndNanos = now;
        isClaimed = true;
    }

    @Override
    public void prepareStore() throws IOException, InterruptedException {
        if (!isClaimed) {
            claim();
        }
        TimeUnit.NANOSECONDS.sleep(earlierLeaseEndNanos - nanoTime.getAsLong());
        verify();
        try (DirectoryLock unused = DirectoryLock.take(root)) { // a server without ft_group may be writing
            detachOpenSegment();
        }
    }

    /** Replaces the open segment with a copy. A write that the old owner had begun then goes to a file that is no longer part of the log. */
    private void detachOpenSegment() throws IOException {
        Path copy = root.resolve(SEGMENT_COPY);
        for (LogSegmentFile segment : RaftLogStartupCheck.openSegments(DataDirectory.logIn(root))) {
            try {
                Files.copy(segment.path(), copy, StandardCopyOption.REPLACE_EXISTING);
                try (FileChannel file = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                    file.force(true);
                }
            } catch (IOException e) { // a full disk must not keep the group down
                log.warn("cannot copy {}, so it is used as it is: {}", segment.path(), IoErrors.of(e));
                Files.deleteIfExists(copy);
                continue;
            }
            FileOperations.rename(copy, segment.path());
            FileOperations.syncDirectory(segment.path().resolveSibling("."));
        }
    }

    @Override
    public void verify() throws IOException {
        if (!isClaimed) {
            return;
        }
        long start = nanoTime.getAsLong(); // before the read, because the process may be frozen right after it
        byte[] found;
        try {
            found = Files.readAllBytes(root.resolve(OWNER_FILE));
        } catch (IOException e) {
            throw new IOException(
                    "cannot read " + root.resolve(OWNER_FILE) + ": " + IoErrors.of(e) + "; check the mount", e);
        }
        if (!Arrays.equals(found, ownerId)) {
            throw new IOException("another process has taken over " + store()
                    + ". If this server was not frozen or cut off, check that file locks work between the members");
        }
        leaseEndNanos = start + LEASE.toNanos();
    }

    /** One successful read is enough, even if it took longer than the lease: it began after the caller's earlier writes. */
    @Override
    public void guardWrite() throws IOException {
        if (nanoTime.getAsLong() - leaseEndNanos >= 0) {
            verify();
        }
    }

    @Override
    public String store() {
        return "data directory " + root;
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
