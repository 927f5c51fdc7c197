package io.stanchion.gateway.security;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logs wrong credentials. It has its own rate limit, so that a flood of other errors in the {@link ClientErrorLogger} cannot hide password
 * guessing. The limit is per address, so that a flood from one address cannot hide another one. Thread-safe.
 */
public final class FailedLoginLogger {
    static final int LINES_PER_ADDRESS_MAX = 100;

    /** Beyond this number of lines, only the first line of each address is logged. */
    static final int LINES_MAX = 1_000;

    static final int ADDRESSES_MAX = 1_000;

    /** The client chooses the user name in a line, and so its length. */
    static final int LINE_LENGTH_MAX = 1_000;

    private static final int WINDOW_SECONDS = 10;
    private static final String OTHERS = "other addresses";

    private final Consumer<String> log;
    private final Executor atWindowEnd;

    // Guarded by this.
    private Map<String, Count> counts = new LinkedHashMap<>();
    private int lines;

    private static final class Count {
        private int logged;
        private long suppressed;
    }

    /** @param log writes a line at some level, such as {@code logger::error} */
    public FailedLoginLogger(Consumer<String> log) {
        this(log, CompletableFuture.delayedExecutor(WINDOW_SECONDS, TimeUnit.SECONDS));
    }

    FailedLoginLogger(Consumer<String> log, Executor atWindowEnd) {
        this.log = log;
        this.atWindowEnd = atWindowEnd;
    }

    public void write(String address, String line) {
        if (tryCount(address)) {
            log.accept(line.substring(0, Math.min(line.length(), LINE_LENGTH_MAX)));
        }
    }

    /** Returns whether the line is within the limits. */
    private synchronized boolean tryCount(String address) {
        if (counts.isEmpty()) {
            atWindowEnd.execute(this::endWindow);
        }
        boolean isTracked = counts.size() < ADDRESSES_MAX || counts.containsKey(address);
        Count count = counts.computeIfAbsent(isTracked ? address : OTHERS, first -> new Count());
        if (count.logged > 0 && (count.logged == LINES_PER_ADDRESS_MAX || lines >= LINES_MAX)) {
            count.suppressed++;
            return false;
        }
        count.logged++;
        lines++;
        return true;
    }

    private void endWindow() {
        Map<String, Count> ended;
        synchronized (this) {
            ended = counts;
            counts = new LinkedHashMap<>();
            lines = 0;
        }
        ended.forEach((address, count) -> {
            if (count.suppressed > 0) {
                log.accept(count.suppressed + " further authentication errors from " + address + " in " + WINDOW_SECONDS
                        + " s are not logged");
            }
        });
    }
}
