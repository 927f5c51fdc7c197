package io.stanchion.gateway.security;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Logs client errors, such as protocol violations, with a rate limit. Any client can cause thousands per second. Without the limit, the log
 * would fill the disk, and a node with a full disk refuses publishes. Thread-safe.
 */
public final class ClientErrorLogger {
    static final int LINES_MAX = 1_000;
    private static final int WINDOW_SECONDS = 10;

    private final Consumer<String> log;
    private final Executor atWindowEnd;
    private final AtomicInteger lines = new AtomicInteger();

    /** @param log writes a line at some level, such as {@code logger::error} */
    public ClientErrorLogger(Consumer<String> log) {
        this(log, CompletableFuture.delayedExecutor(WINDOW_SECONDS, TimeUnit.SECONDS));
    }

    ClientErrorLogger(Consumer<String> log, Executor atWindowEnd) {
        this.log = log;
        this.atWindowEnd = atWindowEnd;
    }

    public void write(String line) {
        int number = lines.incrementAndGet();
        if (number == 1) {
            atWindowEnd.execute(this::endWindow);
        }
        if (number <= LINES_MAX) {
            log.accept(line);
        }
    }

    private void endWindow() {
        int left = lines.getAndSet(0) - LINES_MAX;
        if (left > 0) {
            log.accept(left + " further client errors in " + WINDOW_SECONDS + " s are not logged");
        }
    }
}
