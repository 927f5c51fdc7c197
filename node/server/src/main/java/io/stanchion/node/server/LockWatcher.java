package io.stanchion.node.server;

import io.stanchion.node.storage.StoreLock;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Verifies a {@link StoreLock} periodically, on its own thread, until the lock is lost or this is closed. */
final class LockWatcher implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 250;

    private final CountDownLatch closed = new CountDownLatch(1);

    private LockWatcher() {}

    /** @param onLost called at most once, on the watcher's thread */
    static LockWatcher start(StoreLock lock, Consumer<IOException> onLost) {
        LockWatcher watcher = new LockWatcher();
        Threads.startDaemon("store-lock", () -> watcher.watch(lock, onLost));
        return watcher;
    }

    private void watch(StoreLock lock, Consumer<IOException> onLost) {
        try {
            while (!closed.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                lock.verify();
            }
        } catch (IOException | RuntimeException e) {
            if (closed.getCount() > 0) { // otherwise the lock was released
                onLost.accept(e instanceof IOException lost ? lost : new IOException(e));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Does not wait for a verification in progress, and ignores its result. */
    @Override
    public void close() {
        closed.countDown();
    }
}
