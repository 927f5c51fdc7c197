package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.fair.QueryBacklog;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The queries about one consumer that wait for the count of its cursor. The gateways limit their number. Owned by the leader's thread. */
final class WaitingQueries {
    /** A query that may get an estimate waits this long for the count. Clients usually wait five seconds. */
    private static final long ESTIMATE_NANOS = 2_000_000_000L;

    private static final long QUERY_POLL_NANOS = 250_000_000L;

    private final MatchCursor cursor;
    private final ConsumerPrefetch prefetch;
    private final Source source;

    private List<WaitingQuery> queries = new ArrayList<>(0);
    private long pollNanos = Long.MAX_VALUE;

    /** The consumer that the queries are about. */
    interface Source {
        /** The exact answer. The cursor has its count. */
        ConsumerInfo answer(Query query);

        /** An answer with an upper bound as {@code num_pending}. */
        ConsumerInfo estimate();

        /** Whether the count continues when no caller waits for it. */
        boolean keepsCounting();

        /** Restarts the {@code inactive_threshold}. */
        void keepAlive(long nowNanos);
    }

    /** @param keepsAlive a client uses a new consumer only after the reply, so the wait is no inactivity */
    private record WaitingQuery(
            Query query,
            long sinceNanos,
            boolean keepsAlive,
            BooleanSupplier isAwaited,
            Consumer<ConsumerInfo> onInfo,
            Runnable onEnded) {}

    WaitingQueries(MatchCursor cursor, ConsumerPrefetch prefetch, Source source) {
        this.cursor = cursor;
        this.prefetch = prefetch;
        this.source = source;
    }

    void add(
            Query query,
            long nowNanos,
            boolean keepsAlive,
            BooleanSupplier isAwaited,
            Consumer<ConsumerInfo> onInfo,
            Runnable onEnded) {
        pollNanos = queries.isEmpty() ? nowNanos + QUERY_POLL_NANOS : pollNanos;
        queries.add(new WaitingQuery(query, nowNanos, keepsAlive, isAwaited, onInfo, onEnded));
    }

    boolean isEmpty() {
        return queries.isEmpty();
    }

    /** When to {@link #poll}. */
    long nextTimer() {
        return pollNanos;
    }

    /** Answers all queries if the count is known and no prefetch buffer has deliveries to report. */
    void answerIfCounted() {
        if (queries.isEmpty() || prefetch.isActive()) {
            return;
        }
        cursor.requireCount();
        if (cursor.window().isCounted()) {
            queries.forEach(this::answer); // after an exception, the suspension ends the rest
            take();
            pollNanos = Long.MAX_VALUE;
        }
    }

    /** Drops the queries whose callers have gone, and gives an estimate to those that have waited long enough. */
    void poll(long nowNanos) {
        queries.removeIf(waiting -> !waiting.isAwaited.getAsBoolean());
        // One more poll follows an estimate, because its caller may have gone.
        pollNanos = queries.isEmpty() ? Long.MAX_VALUE : nowNanos + QUERY_POLL_NANOS;
        if (queries.isEmpty() && !source.keepsCounting()) {
            cursor.cancelScan();
        }
        for (WaitingQuery waiting : take()) {
            long waited = nowNanos - waiting.sinceNanos;
            if (waiting.keepsAlive && (cursor.isScanning() || waited < QueryBacklog.WAIT_NANOS_MAX)) {
                source.keepAlive(nowNanos);
            }
            if (waiting.query.getMayEstimate()
                    && waited >= ESTIMATE_NANOS
                    && !cursor.window().isCounted()
                    && !prefetch.isActive()) {
                waiting.onInfo.accept(source.estimate());
            } else {
                queries.add(waiting);
            }
        }
    }

    /** Answers all queries if the count is known, and ends them otherwise. */
    void close() {
        if (cursor.window().isCounted()) {
            take().forEach(this::answer);
        } else {
            endAll();
        }
    }

    /** Ends all queries without an answer. */
    void endAll() {
        take().forEach(waiting -> waiting.onEnded.run());
    }

    private List<WaitingQuery> take() {
        List<WaitingQuery> taken = queries;
        queries = new ArrayList<>(0); // a list never shrinks
        return taken;
    }

    private void answer(WaitingQuery waiting) {
        waiting.onInfo.accept(source.answer(waiting.query));
    }
}
