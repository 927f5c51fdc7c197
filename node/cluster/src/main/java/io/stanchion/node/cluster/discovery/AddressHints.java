package io.stanchion.node.cluster.discovery;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Says where there may be nodes. The number of hints is limited, and each expires unless it is repeated. Thread-safe. */
final class AddressHints<T> {
    static final int HINTS_MAX = 64;
    static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<T, Long> addedNanos = new HashMap<>();
    private boolean hasDropped;
    private long droppedNanos;

    /** Drops a new hint if the limit is reached. */
    synchronized void add(T hint, long nowNanos) {
        if (addedNanos.size() < HINTS_MAX || addedNanos.containsKey(hint)) {
            addedNanos.put(hint, nowNanos);
        } else {
            hasDropped = true;
            droppedNanos = nowNanos;
        }
    }

    synchronized Set<T> current(long nowNanos) {
        addedNanos.values().removeIf(added -> nowNanos - added >= LIFETIME_NANOS);
        return Set.copyOf(addedNanos.keySet());
    }

    /** Whether a hint was dropped that would still be current. */
    synchronized boolean isIncomplete(long nowNanos) {
        return hasDropped && nowNanos - droppedNanos < LIFETIME_NANOS;
    }
}
