package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.Query;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets identical searches of one user share a query, so that the retries of a client do not pile up on the leader. A request never joins a query that
 * was already sent, because that query may miss the latest writes of the client. The callers charge the memory of their requests. Thread-safe.
 */
final class SharedSearches {
    /** As many as the leader runs at a time for one user and stream. */
    static final int SENT_MAX = 2;

    private static final int CALLERS_MAX = 256;

    private final Executor executor;
    private final LongSupplier nanoTime;

    /** Guarded by this. */
    private final Map<LeaderRequest, Search> searches = new HashMap<>();

    /** @param send sends the request, for this caller and for those that share its query */
    record Caller(
            long sinceNanos,
            BooleanSupplier isAwaited,
            QueryPacer.Responder responder,
            BiConsumer<BooleanSupplier, QueryPacer.Responder> send) {}

    private static final class Search {
        final Deque<Caller> waiting = new ArrayDeque<>(1);
        int sent;
    }

    SharedSearches(Executor executor, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.executor = executor;
    }

    /** Whether the cost of a query may grow with its stream. */
    static boolean isSearch(Query query) {
        MessageQuery get = query.getMessage();
        return query.getStreamInfo().getDeletedDetails()
                || hasWildcard(query.getStreamInfo().getSubjectsFilter())
                || hasWildcard(get.getLastBySubject())
                || hasWildcard(get.getNextBySubject())
                || (get.hasBatch() && get.getBatch().getMultiLastList().stream().anyMatch(SharedSearches::hasWildcard));
    }

    private static boolean hasWildcard(String pattern) {
        return pattern.contains("*") || pattern.contains(">");
    }

    void add(LeaderRequest request, Caller caller) {
        Search search;
        synchronized (this) {
            search = searches.computeIfAbsent(request, first -> new Search());
            if (search.sent == SENT_MAX) {
                search.waiting.add(caller);
                return;
            }
            search.sent++;
        }
        send(request, search, List.of(caller));
    }

    synchronized boolean isEmpty() {
        return searches.isEmpty();
    }

    private void send(LeaderRequest request, Search search, List<Caller> callers) {
        BooleanSupplier isAwaited = () -> callers.stream().anyMatch(caller -> caller.isAwaited.getAsBoolean());
        callers.get(0).send.accept(isAwaited, (reply, onAnswered) -> {
            List<Caller> answered = new ArrayList<>(callers);
            if (LeaderRpcClient.isTimeout(reply)) {
                // They would time out before their own failure.
                answered.addAll(takeWaiting(search, Integer.MAX_VALUE, QueryPacer.FAILING_NANOS));
            }
            respond(answered.iterator(), reply, () -> {
                onAnswered.run();
                sendNext(request, search);
            });
        });
    }

    /** One after the other, because each response takes memory. */
    private void respond(Iterator<Caller> callers, LeaderReply reply, Runnable onAnswered) {
        Caller caller = callers.next();
        caller.responder.respond(
                reply,
                callers.hasNext() ? () -> executor.execute(() -> respond(callers, reply, onAnswered)) : onAnswered);
    }

    private void sendNext(LeaderRequest request, Search search) {
        List<Caller> next;
        synchronized (this) {
            next = takeWaiting(search, CALLERS_MAX, 0);
            if (next.isEmpty() && --search.sent == 0) {
                searches.remove(request);
            }
        }
        if (!next.isEmpty()) {
            executor.execute(() -> send(request, search, next));
        }
    }

    private synchronized List<Caller> takeWaiting(Search search, int max, long waitedNanosMin) {
        long now = nanoTime.getAsLong();
        List<Caller> taken = new ArrayList<>(0);
        while (taken.size() < max
                && !search.waiting.isEmpty()
                && now - search.waiting.element().sinceNanos >= waitedNanosMin) {
            taken.add(search.waiting.remove());
        }
        return taken;
    }
}
