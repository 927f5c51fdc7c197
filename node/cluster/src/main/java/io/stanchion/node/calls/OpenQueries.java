package io.stanchion.node.calls;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The confirmed queries that the leader has not answered yet. The work on a query stops when the query is no longer here. Thread-safe. */
final class OpenQueries {
    private static final long SWEEP_MILLIS = 1_000;

    /** A query ends after this many sweeps without a keep-alive. Unlike a time, this number does not grow in a pause of the process. */
    private static final int SILENT_SWEEPS_MAX = 5;

    private final LeaderCallContext context;
    private final Map<Key, Integer> silentSweeps = new ConcurrentHashMap<>();
    private final AtomicBoolean isSweeping = new AtomicBoolean();

    record Key(String gateway, long number) {}

    OpenQueries(LeaderCallContext context) {
        this.context = context;
    }

    /** @param begin starts the work, and may finish it */
    void add(Key query, Runnable begin) {
        silentSweeps.put(query, 0);
        begin.run();
        scheduleSweep();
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

    private void scheduleSweep() {
        if (!silentSweeps.isEmpty() && isSweeping.compareAndSet(false, true)) {
            context.timers().schedule(SWEEP_MILLIS, this::sweep);
        }
    }

    private void sweep() {
        silentSweeps.replaceAll((query, sweeps) -> sweeps + 1);
        silentSweeps.values().removeIf(sweeps -> sweeps >= SILENT_SWEEPS_MAX);
        isSweeping.set(false);
        scheduleSweep();
    }
}
