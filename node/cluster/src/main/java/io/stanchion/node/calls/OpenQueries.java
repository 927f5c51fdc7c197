package io.stanchion.node.calls;

import io.stanchion.gateway.core.OnDemandPoll;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The confirmed queries that the leader has not answered yet. The work on a query stops when the query is no longer here. Thread-safe. */
final class OpenQueries {
    private static final long SWEEP_MILLIS = 1_000;

    /** A query ends after this many sweeps without a keep-alive. Unlike a time, this number does not grow in a pause of the process. */
    private static final int SILENT_SWEEPS_MAX = 5;

    private final Map<Key, Integer> silentSweeps = new ConcurrentHashMap<>();
    private final OnDemandPoll sweeps;

    record Key(String gateway, long number) {}

    OpenQueries(LeaderCallContext context) {
        this.sweeps = new OnDemandPoll(context.timers(), SWEEP_MILLIS, this::sweep);
    }

    /** @param begin starts the work, and may finish it */
    void add(Key query, Runnable begin) {
        silentSweeps.put(query, 0);
        begin.run();
        if (!silentSweeps.isEmpty()) {
            sweeps.request();
        }
    }

    boolean contains(Key query) {
        return silentSweeps.containsKey(query);
    }

    /** Returns false if the query is not open. */
    boolean tryRenew(Key query) {
        return silentSweeps.replace(query, 0) != null;
    }

    void remove(Key query) {
        silentSweeps.remove(query);
    }

    void clear() {
        silentSweeps.clear();
    }

    private boolean sweep() {
        silentSweeps.replaceAll((query, count) -> count + 1);
        silentSweeps.values().removeIf(count -> count >= SILENT_SWEEPS_MAX);
        return !silentSweeps.isEmpty();
    }
}
