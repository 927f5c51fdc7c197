package io.stanchion.fair;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Bounds the work that a client leaves behind when it times out and retries. Client libraries use one subscription for all responses, so a server
 * cannot see that a single request has timed out.
 */
public final class QueryBacklog {
    public static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

    public static final String WARNING =
            "refused a query that has waited for two minutes, with many later ones behind it; raise the timeout of the client, or send fewer searches account={} stream={}";

    private static final int LATER_QUERIES_MAX = 16;

    private QueryBacklog() {}

    /** Whether a query should be refused in its turn. A query that has started always finishes. */
    public static boolean isStale(long waitedNanos, IntSupplier laterQueries) {
        return waitedNanos > WAIT_NANOS_MAX && laterQueries.getAsInt() >= LATER_QUERIES_MAX;
    }
}
