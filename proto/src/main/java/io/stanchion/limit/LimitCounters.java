package io.stanchion.limit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs how often each {@link Limit} has acted on one node. Apply records nothing, because every replica and every replay would count
 * again: the node that proposed a command counts its refusal. Thread-safe.
 */
public final class LimitCounters {
    private final Map<Limit, AtomicLong> counts = new ConcurrentHashMap<>();
    private final Map<Limit, RateLimitedLogger> loggers = new ConcurrentHashMap<>();
    private final IsolatedFaults faults = new IsolatedFaults(System::nanoTime);

    /** The internal errors of the same node. */
    public IsolatedFaults faults() {
        return faults;
    }

    /**
     * Counts one action, and logs it with a rate limit.
     *
     * @param format a constant that says what has happened to whom, with {@code {}} for each argument
     * @param arguments may be printed later, on another thread
     */
    public void record(Limit limit, String format, Object... arguments) {
        record(limit, 1, format, arguments);
    }

    /** For an action that hits several messages at once. */
    public void record(Limit limit, long count, String format, Object... arguments) {
        counter(limit).addAndGet(count);
        loggers.computeIfAbsent(limit, LimitCounters::newLogger).write(format, arguments);
    }

    public long count(Limit limit) {
        return counter(limit).get();
    }

    private AtomicLong counter(Limit limit) {
        return counts.computeIfAbsent(limit, unused -> new AtomicLong());
    }

    /** The limits that have acted, with their counts. */
    @Override
    public String toString() {
        return Stream.of(Limit.values())
                .filter(limit -> count(limit) > 0)
                .map(limit -> limit.label() + "=" + count(limit))
                .collect(Collectors.joining(" ", "{", "}"));
    }

    /** A pause loses nothing, and is normal at full load. So it is no warning. */
    private static RateLimitedLogger newLogger(Limit limit) {
        // Not in a static field: reading the configuration creates counters before logging is set up.
        Logger log = LoggerFactory.getLogger(LimitCounters.class);
        String format = "{} limit=" + limit.label();
        return new RateLimitedLogger(
                limit.action() == Limit.Action.PAUSES
                        ? line -> log.info(format, line)
                        : line -> log.warn(format, line));
    }
}
