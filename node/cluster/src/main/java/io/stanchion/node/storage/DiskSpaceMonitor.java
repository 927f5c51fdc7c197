package io.stanchion.node.storage;

import io.stanchion.thread.Threads;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the free space on the disk of the data directory. Below the lowest of three thresholds the disk is short, and publishing may
 * stop. The disk recovers above the second threshold (hysteresis), so that publishing does not flap. Below the highest one the disk is
 * tight: the node already frees what it can spare, so that publishing need not stop.
 *
 * <p>A file system call can hang for as long as its disk does, so {@link #start} measures on a dedicated thread. Other threads read the
 * last result.
 */
public final class DiskSpaceMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DiskSpaceMonitor.class);

    /** The lower threshold is at most this part of the disk, so that an empty small disk is not short of space. */
    private static final int SHARE_MAX = 20;

    /** The disk is tight while less than this many times the lowest threshold is free. */
    private static final int TIGHT_FACTOR = 3;

    /** A full disk is noticed by the next write. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** Between two attempts to free space while the disk is short. */
    private static final int POLLS_PER_ATTEMPT = 5;

    /** By this poll the node has freed all the space that it can. */
    private static final int POLLS_BEFORE_ADVICE = 10;

    private final DiskSpaceAdvisor use;
    private final long lowBytes;
    private final LongSupplier usable;
    private final ScheduledExecutorService thread = Threads.newScheduler("disk-space");
    private volatile long freeBytes = Long.MAX_VALUE;
    private volatile long totalBytes = UNKNOWN;
    private volatile boolean isShort;
    private volatile boolean isTight;

    /** Measurements in a row that found the disk short. Owned by the thread that measures. */
    private long pollsWhileShort;

    /** @param lowBytes the disk is short while less is free; a twentieth of the disk if that is less; 0 to be never short */
    public DiskSpaceMonitor(Path directory, long lowBytes) {
        this(directory, Math.min(lowBytes, total(directory) / SHARE_MAX), usable(directory));
    }

    DiskSpaceMonitor(Path directory, long lowBytes, LongSupplier usable) {
        this.use = new DiskSpaceAdvisor(directory);
        this.lowBytes = lowBytes;
        this.usable = usable;
    }

    /** Size of the disk that holds this directory; very large if the file system does not report it. */
    public static long total(Path directory) {
        try {
            long bytes = Files.getFileStore(directory).getTotalSpace();
            return bytes > 0 ? bytes : Long.MAX_VALUE;
        } catch (IOException e) {
            log.debug("the size of the disk is not known", e);
            return Long.MAX_VALUE;
        }
    }

    /** Finds the file system once, because Java reads the list of all mounts for that. */
    private static LongSupplier usable(Path directory) {
        AtomicReference<FileStore> found = new AtomicReference<>();
        return () -> {
            try {
                FileStore disk = found.get();
                if (disk == null) {
                    disk = Files.getFileStore(directory);
                    found.set(disk);
                }
                return disk.getUsableSpace();
            } catch (IOException e) {
                log.debug("the free space is not known", e);
                return UNKNOWN;
            }
        };
    }

    /**
     * Measures once a second from now on.
     *
     * @param free frees what this node can spare. Called when the disk becomes tight, and every few seconds while it is short; must return
     *     soon
     */
    public void start(Runnable free) {
        var unused = thread.scheduleWithFixedDelay(() -> poll(free), 0, 1, TimeUnit.SECONDS);
        // A volume can be enlarged while it is in use.
        var unusedToo =
                thread.scheduleWithFixedDelay(() -> totalBytes = total(use.directory()), 0, 1, TimeUnit.MINUTES);
    }

    void poll(Runnable free) {
        boolean wasShort = isShort;
        boolean wasTight = isTight;
        freeBytes = usable.getAsLong();
        isTight = freeBytes < TIGHT_FACTOR * lowBytes;
        isShort = freeBytes < (wasShort ? resumeBytes() : lowBytes);
        pollsWhileShort = isShort ? pollsWhileShort + 1 : 0;
        if ((isTight && !wasTight) || pollsWhileShort % POLLS_PER_ATTEMPT == 1) {
            free.run();
        }
        report(wasShort);
    }

    private void report(boolean wasShort) {
        if (isShort && !wasShort) {
            log.warn(
                    "the disk of {} is nearly full: {} MB are free, disk_free_min is {} MB",
                    use.directory(),
                    freeBytes >> 20,
                    lowBytes >> 20);
        } else if (pollsWhileShort == POLLS_BEFORE_ADVICE) {
            log.warn("the disk of {} is still nearly full: {}", use.directory(), use.advice());
        } else if (wasShort && !isShort) {
            log.info("the disk of {} has enough free space again: {} MB are free", use.directory(), freeBytes >> 20);
        }
    }

    private long resumeBytes() {
        return lowBytes + lowBytes / 2;
    }

    /** The disk is short while less is free. */
    public long lowBytes() {
        return lowBytes;
    }

    /** Whether free space is below the threshold. */
    public boolean isShort() {
        return isShort;
    }

    /** Whether the node should leave as much of the disk free as it can. */
    public boolean isTight() {
        return isTight;
    }

    /** The size of the disk; 0 if it or the free space is unknown. */
    public long totalBytes() {
        long bytes = Math.max(totalBytes, freeBytes);
        return bytes == UNKNOWN ? 0 : bytes;
    }

    /** Free bytes at the last measurement; very large before the first. */
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
