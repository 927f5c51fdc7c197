package io.stanchion.node.monitor;

import io.stanchion.gateway.security.AddressLimitKey;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Counts the wrong passwords from each address, and forgets one each second. If an address has too many, the server refuses its logins without
 * checking the password. This stops programs that try thousands of passwords a second. Thread-safe.
 */
final class LoginThrottle {
    /** A program with an old password fails every few seconds. That stays below this limit, so operators with the same address can log in. */
    static final int COUNTED_MAX = 20;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int ADDRESSES_MAX = 10_000;

    private final LongSupplier nanoTime;
    private final LimitCounters limitCounters;
    private final Object lock = new Object();

    /** When the last wrong login from an {@link AddressLimitKey} ceases to count. The one that failed longest ago comes first. Guarded by the lock. */
    private final Map<Long, Long> countedUntil = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
            return size() > ADDRESSES_MAX;
        }
    };

    /** @param nanoTime a monotonic clock, as System.nanoTime */
    LoginThrottle(LongSupplier nanoTime, LimitCounters limitCounters) {
        this.nanoTime = nanoTime;
        this.limitCounters = limitCounters;
    }

    void onRefused(InetAddress client) {
        limitCounters.record(
                Limit.HTTP_LOGINS, "refused a login from {} after too many wrong ones", client.getHostAddress());
    }

    boolean areTooMany(InetAddress client) {
        return countedNanos(client) > (COUNTED_MAX - 1) * SECOND_NANOS;
    }

    void add(InetAddress client) {
        synchronized (lock) {
            // Requests that came together are checked together. They must not lock the address out for long.
            long nanos = Math.min(countedNanos(client) + SECOND_NANOS, COUNTED_MAX * SECOND_NANOS);
            countedUntil.remove(network(client));
            countedUntil.put(network(client), nanoTime.getAsLong() + nanos);
        }
    }

    private long countedNanos(InetAddress client) {
        synchronized (lock) {
            Long until = countedUntil.get(network(client));
            return until == null ? 0 : Math.max(0, until - nanoTime.getAsLong());
        }
    }

    private static long network(InetAddress client) {
        return AddressLimitKey.of(client.getAddress());
    }
}
