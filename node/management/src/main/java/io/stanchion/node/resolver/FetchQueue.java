package io.stanchion.node.resolver;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.stanchion.fair.FairExecutor;
import io.stanchion.fair.Slots;
import io.stanchion.gateway.security.jwt.AccountSource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the fetches that logins cause. Anyone can sign a user JWT that names any account, so these requests are not authenticated. A few
 * fetches run at a time, and client addresses take turns. Logins to one account share a fetch, and its result for two seconds afterwards.
 * Each waiting connection has one entry, which is removed when it stops waiting. Thread-safe.
 */
final class FetchQueue implements AccountSource {
    static final int FETCHES_MAX = 4;
    static final long RESULT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Logger log = LoggerFactory.getLogger(FetchQueue.class);
    private static final int RESULTS_MAX = 1_024;

    private final FairExecutor threads =
            new FairExecutor(new DefaultThreadFactory("account-fetch", true), Slots.of(FETCHES_MAX));
    private final UnaryOperator<String> fetch;
    private final Duration waitMax;
    private final LongSupplier nanoTime;

    /** Running and recent fetches by account key, the oldest first. Guarded by itself. */
    private final Map<String, CompletableFuture<Result>> recent = new LinkedHashMap<>();

    private record Result(String failure, long endNanos) {}

    /**
     * @param fetch blocks while it fetches the account with a key, and returns the reason of a failure or an empty text
     * @param waitMax the time after which a login fails without its result
     */
    FetchQueue(UnaryOperator<String> fetch, Duration waitMax, LongSupplier nanoTime) {
        this.fetch = fetch;
        this.waitMax = waitMax;
        this.nanoTime = nanoTime;
    }

    @Override
    public CompletableFuture<String> tryFetch(String key, String ip) {
        CompletableFuture<String> failure = new CompletableFuture<>();
        Runnable task = () -> failure.complete(shareOrFetch(key).failure());
        threads.execute(ip, task);
        failure.whenComplete((text, cancellation) -> threads.cancel(task));
        return failure.completeOnTimeout(
                "the account server has not answered in time", waitMax.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Result shareOrFetch(String key) {
        CompletableFuture<Result> own = new CompletableFuture<>();
        CompletableFuture<Result> earlier = tryRegister(key, own);
        if (earlier != null) {
            return earlier.join();
        }
        String failure = "the JWT cannot be fetched";
        try {
            failure = fetch.apply(key);
        } catch (RuntimeException e) {
            log.error("the JWT of the account {} cannot be fetched", key, e);
        } finally {
            own.complete(new Result(failure, nanoTime.getAsLong()));
        }
        return own.join();
    }

    /** Returns the running or recent fetch of this account, or null if the caller must fetch it. */
    private @Nullable CompletableFuture<Result> tryRegister(String key, CompletableFuture<Result> own) {
        synchronized (recent) {
            CompletableFuture<Result> known = recent.get(key);
            if (known != null
                    && (!known.isDone() || nanoTime.getAsLong() - known.join().endNanos() < RESULT_NANOS)) {
                return known;
            }
            recent.remove(key);
            recent.put(key, own);
            if (recent.size() > RESULTS_MAX) {
                recent.entrySet().stream()
                        .filter(entry -> entry.getValue().isDone())
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .ifPresent(recent::remove);
            }
            return null;
        }
    }
}
