package io.stanchion.raftsm.ratis;

import io.stanchion.thread.Threads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of purged log segments on the thread {@code log-purge}. Ratis deletes segments on the thread that writes the log, and
 * all replicas do so at the same index. Freeing the blocks of a segment takes milliseconds, and no entry is committed meanwhile. But a file
 * system frees a deleted file only when it is closed. So this class keeps the segments open while Ratis deletes them. Thread-safe.
 */
final class PurgedSegmentReclaimer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PurgedSegmentReclaimer.class);

    private static final Pattern CLOSED_SEGMENT = Pattern.compile("log_\\d+-(\\d{1,18})");

    /** Bounds the file descriptors. Ratis frees further segments itself. */
    static final int OPEN_MAX = 256;

    /** The time that Ratis gets to delete the segments. If it takes longer, it frees them itself. */
    private static final long DELAY_SECONDS = 1;

    private final ScheduledExecutorService thread;
    private final Queue<FileChannel> open = new ConcurrentLinkedQueue<>();
    private @Nullable Path directory;

    PurgedSegmentReclaimer() {
        this(Threads.newScheduler("log-purge"));
    }

    PurgedSegmentReclaimer(ScheduledExecutorService thread) {
        this.thread = thread;
    }

    /** @param segments the directory in which Ratis keeps the log */
    synchronized void start(Path segments) {
        directory = segments;
    }

    /** Opens the segments that end at or before this index, which Ratis is about to delete. */
    synchronized void beforePurge(long index) {
        if (directory == null || thread.isShutdown()) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Matcher name = CLOSED_SEGMENT.matcher(file.getFileName().toString());
                if (name.matches() && Long.parseLong(name.group(1)) <= index && open.size() < OPEN_MAX) {
                    open.add(FileChannel.open(file));
                    var unused = thread.schedule(this::closeOldest, DELAY_SECONDS, TimeUnit.SECONDS);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            log.debug("can't open the segments in {}; Ratis frees them itself", directory, e);
        }
    }

    /** The number of segments that are open now. */
    int openCount() {
        return open.size();
    }

    private void closeOldest() {
        FileChannel segment = open.poll();
        try {
            if (segment != null) {
                segment.close();
            }
        } catch (IOException e) {
            log.debug("can't close a purged segment", e);
        }
    }

    @Override
    public synchronized void close() {
        thread.shutdownNow();
        while (!open.isEmpty()) {
            closeOldest();
        }
    }
}
