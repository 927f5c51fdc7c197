package io.stanchion.limit;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The alarm of one node for internal errors that have ended one unit of work, while the thread went on with the others. Each error is counted
 * and logged, and shows in the health of the node. Thread-safe.
 */
public final class IsolatedFaults {
    /** Begins the log message of each error. */
    public static final String LOG_PREFIX = "internal error: ";

    private static final long WARNING_MINUTES = 10;
    private static final long STACK_TRACE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanoTime;
    private final Map<Unit, Long> counts = new ConcurrentHashMap<>();
    private final Map<Unit, Long> stackTraceNanos = new ConcurrentHashMap<>();
    private final Map<Object, String> suspended = new ConcurrentHashMap<>();
    // No static logger: reading the configuration creates this object before logging is set up.
    private final RateLimitedLogger errors = new RateLimitedLogger(
            line -> LoggerFactory.getLogger(IsolatedFaults.class).error("{}", line));
    private volatile @Nullable Latest latest;

    /** What an error has ended. */
    public enum Unit {
        CONNECTION,
        SUBSCRIBER,
        CONSUMER,
        REQUEST,
        /** A step of a mirror, a source, a schedule or {@code republish}. */
        COPY,
        /** The use of a stored record that is invalid. */
        RECORD;

        /** The name in the metrics, the log and the manual. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Latest(Unit unit, long nanos) {}

    IsolatedFaults(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** @param outcome says what has happened to whom */
    public void record(Unit unit, String outcome, Throwable cause) {
        long now = nanoTime.getAsLong();
        counts.merge(unit, 1L, Long::sum);
        latest = new Latest(unit, now);
        errors.write(LOG_PREFIX + "{} unit=" + unit.label() + " cause={}", outcome, cause.toString());
        Long traced = stackTraceNanos.get(unit);
        if (traced == null || now - traced >= STACK_TRACE_INTERVAL_NANOS) {
            stackTraceNanos.put(unit, now);
            LoggerFactory.getLogger(IsolatedFaults.class).error("please report this stack trace", cause);
        }
    }

    /** The warning stays until {@link #onSuspensionEnded} is called with the same key. */
    public void onSuspended(Object key, String warning) {
        suspended.put(key, warning);
    }

    public void onSuspensionEnded(Object key) {
        suspended.remove(key);
    }

    public int suspendedConsumers() {
        return suspended.size();
    }

    public long count(Unit unit) {
        return counts.getOrDefault(unit, 0L);
    }

    /** For the health of the node; empty if nothing is suspended, and no error is recent. */
    public String warning() {
        Latest last = latest;
        String ofRecent = last != null && nanoTime.getAsLong() - last.nanos < TimeUnit.MINUTES.toNanos(WARNING_MINUTES)
                ? "a " + last.unit.label() + " has failed in the last " + WARNING_MINUTES
                        + " minutes; search the log for 'internal error'"
                : "";
        return suspended.values().stream().findAny().orElse(ofRecent);
    }
}
