package io.stanchion.node.resolver;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.security.jwt.AccountJwtFetcher;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.thread.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the fetches that logins cause. Anyone can sign a user JWT that names any account, so these requests are not authenticated. A few
 * fetches run at a time, and client addresses take turns. Logins to one account share a fetch, and its result for two seconds afterwards.
 * Each waiting connection has one entry, which is removed when it stops waiting. Thread-safe.
 */
final class JwtFetchQueue implements AccountJwtFetcher {
    static final int FETCHES_MAX = 4;
    static final long RESULT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Logger log = LoggerFactory.getLogger(JwtFetchQueue.class);
    private static final int RESULTS_MAX = 1_024;
    private static final String TIMED_OUT = "the account server has not answered in time";

    private final FairExecutor threads =
            new FairExecutor(Threads.numberedDaemons("account-fetch"), ConcurrencyLimits.of(FETCHES_MAX));
    private final UnaryOperator<String> fetch;
    private final Duration waitMax;
    private final LongSupplier nanoTime;
    private final LimitCounters limitCounters;

    /** The logins that wait for a running fetch, by account key. They hold no thread. Guarded by this. */
    private final Map<String, Set<CompletableFuture<String>>> running = new HashMap<>();

    /** By account key, the oldest first. Guarded by this. */
    private final Map<String, Result> recent = new LinkedHashMap<>();

    private record Result(String failure, long endNanos) {}

    /**
     * @param fetch blocks while it fetches the account with a key, and returns the reason of a failure or an empty text
     * @param waitMax the time after which a login fails without its result
     */
    JwtFetchQueue(UnaryOperator<String> fetch, Duration waitMax, LongSupplier nanoTime, LimitCounters limitCounters) {
        this.fetch = fetch;
        this.waitMax = waitMax;
        this.nanoTime = nanoTime;
        this.limitCounters = limitCounters;
    }

    @Override
    public CompletableFuture<String> tryFetch(String key, String ip) {
        CompletableFuture<String> failure = new CompletableFuture<>();
        Runnable task = () -> shareOrFetch(key, failure);
        threads.execute(ip, task);
        failure.whenComplete((text, cancellation) -> {
            threads.cancel(task);
            leave(key, failure);
            if (TIMED_OUT.equals(text)) {
                limitCounters.record(Limit.ACCOUNT_FETCH, "refused a login from {}: {} account={}", ip, text, key);
            }
        });
        return failure.completeOnTimeout(TIMED_OUT, waitMax.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void shareOrFetch(String key, CompletableFuture<String> login) {
        Result result;
        synchronized (this) {
            result = recent.get(key);
            if (result == null || nanoTime.getAsLong() - result.endNanos() >= RESULT_NANOS) {
                result = null;
                Set<CompletableFuture<String>> waiting = running.putIfAbsent(key, new HashSet<>());
                if (waiting != null) {
                    waiting.add(login);
                    return;
                }
            }
        }
        login.complete(result == null ? fetchForAll(key) : result.failure());
    }

    private String fetchForAll(String key) {
        String failure = "the JWT cannot be fetched";
        try {
            failure = fetch.apply(key);
        } catch (RuntimeException e) {
            log.error("the JWT of the account {} cannot be fetched", key, e);
        } finally {
            for (CompletableFuture<String> login : finish(key, failure)) {
                login.complete(failure);
            }
        }
        return failure;
    }

    /** Remembers the result, and returns the logins that wait for it. */
    private synchronized Set<CompletableFuture<String>> finish(String key, String failure) {
        recent.remove(key);
        recent.put(key, new Result(failure, nanoTime.getAsLong()));
        if (recent.size() > RESULTS_MAX) {
            recent.remove(recent.keySet().iterator().next());
        }
        return Objects.requireNonNull(running.remove(key));
    }

    @SuppressWarnings("CollectionUndefinedEquality") // a login is compared by identity
    private synchronized void leave(String key, CompletableFuture<String> login) {
        Set<CompletableFuture<String>> waiting = running.get(key);
        if (waiting != null) {
            waiting.remove(login);
        }
    }
}
