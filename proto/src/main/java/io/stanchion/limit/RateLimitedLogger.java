package io.stanchion.limit;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.helpers.MessageFormatter;

/**
 * Logs events that may occur thousands of times. The first event of a type is logged at once. Further events within ten seconds are
 * summarized in one line at the end of that window: the last event, with the count. Thread-safe.
 */
public final class RateLimitedLogger {
    private static final int WINDOW_SECONDS = 10;

    /** Clients choose names that appear in these lines; a line break in a name could forge a log line. */
    private static final Pattern CONTROLS = Pattern.compile("\\p{Cntrl}");

    private static final int LINE_LENGTH_MAX = 2_000;

    private final Consumer<String> log;
    private final Executor atWindowEnd;
    private final Map<String, Suppressed> held = new ConcurrentHashMap<>();

    /** Events since the first one of a window, which has been logged. */
    private static final class Suppressed {
        /** Negative once the window has ended. */
        final AtomicLong count = new AtomicLong();

        volatile List<Object> lastArguments = List.of();

        /** Takes no lock, because all event loops may call it for each message of a flood. */
        boolean tryAdd(List<Object> arguments) {
            lastArguments = arguments;
            return count.incrementAndGet() > 0;
        }
    }

    /** @param log writes a line at some level, such as {@code logger::error} */
    public RateLimitedLogger(Consumer<String> log) {
        this(log, CompletableFuture.delayedExecutor(WINDOW_SECONDS, TimeUnit.SECONDS));
    }

    RateLimitedLogger(Consumer<String> log, Executor atWindowEnd) {
        this.log = log;
        this.atWindowEnd = atWindowEnd;
    }

    /** @param format with {@code {}} for each argument, as in SLF4J. Events with the same format share one window. */
    public void write(String format, Object... arguments) {
        List<Object> values = Arrays.asList(arguments);
        Suppressed open = held.get(format);
        while (open == null || !open.tryAdd(values)) {
            Suppressed added = new Suppressed();
            open = held.putIfAbsent(format, added);
            if (open == null) {
                log.accept(line(format, values));
                atWindowEnd.execute(() -> endWindow(format, added));
                return;
            }
        }
    }

    private void endWindow(String format, Suppressed last) {
        held.remove(format);
        long count = last.count.getAndSet(Long.MIN_VALUE);
        if (count > 0) {
            String line = line(format, last.lastArguments);
            log.accept(count == 1 ? line : line + " (the last of " + count + " in " + WINDOW_SECONDS + " s)");
        }
    }

    private static String line(String format, List<Object> arguments) {
        String text = MessageFormatter.arrayFormat(format, arguments.toArray()).getMessage();
        return CONTROLS.matcher(text.substring(0, Math.min(text.length(), LINE_LENGTH_MAX)))
                .replaceAll("?");
    }
}
