package io.stanchion.node.cli.command;

import io.stanchion.thread.Threads;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Until it is closed, SIGINT and SIGTERM interrupt the thread that created it, and give that thread a moment to close its connections. */
final class InterruptOnExit implements AutoCloseable {
    private static final long GRACE_SECONDS = 5;

    private final Thread owner = Thread.currentThread();
    private final CountDownLatch closed = new CountDownLatch(1);

    InterruptOnExit() {
        Runtime.getRuntime().addShutdownHook(Threads.newThread("interrupt-on-exit", this::onExit));
    }

    private void onExit() {
        if (closed.getCount() > 0) {
            owner.interrupt();
            try {
                closed.await(GRACE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
