package io.stanchion.node.peer;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Aborts a backup that would hold disk space for too long. A checkpoint consists of hard links, so files that the database has replaced
 * stay on the disk until the checkpoint is deleted. For one thread.
 */
final class SlowBackupGuard implements FileChunkSender.Guard {
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long WINDOW_BYTES_MIN = 16L << 20;

    private final LongSupplier nanoTime;
    private final BooleanSupplier isDiskShort;
    private long windowNanos;
    private long windowBytes;

    /** @param isDiskShort whether this node needs the space now */
    SlowBackupGuard(LongSupplier nanoTime, BooleanSupplier isDiskShort) {
        this.nanoTime = nanoTime;
        this.isDiskShort = isDiskShort;
        this.windowNanos = nanoTime.getAsLong();
    }

    @Override
    public void check(long bytesSent) throws IOException {
        if (isDiskShort.getAsBoolean()) {
            throw new IOException(
                    "the disk of this node is nearly full, and a backup needs space there until it is copied");
        }
        if (nanoTime.getAsLong() - windowNanos < WINDOW_NANOS) {
            return;
        }
        if (bytesSent - windowBytes < WINDOW_BYTES_MIN) {
            throw new IOException("the backup was copied too slowly: less than " + (WINDOW_BYTES_MIN >> 20) + " MB in "
                    + TimeUnit.NANOSECONDS.toMinutes(WINDOW_NANOS) + " minutes");
        }
        windowNanos = nanoTime.getAsLong();
        windowBytes = bytesSent;
    }
}
