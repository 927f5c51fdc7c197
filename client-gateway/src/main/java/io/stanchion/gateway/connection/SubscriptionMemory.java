package io.stanchion.gateway.connection;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The memory for subscriptions: a quarter of the heap. Each node also knows the subscriptions of all other nodes, and cannot refuse them. So they count
 * here too, and a node refuses its own clients when the cluster as a whole has too many. Thread-safe.
 *
 * <p>The shares are dynamic thresholds: a connection may hold as much as remains free, a user twice as much, and an account four times as much. So
 * each of them always leaves memory for the others, however many connections it opens.
 */
final class SubscriptionMemory {
    private static final int USER_FACTOR = 2;
    private static final int ACCOUNT_FACTOR = 4;

    private final long maxBytes;
    private final LongSupplier peerBytes;
    private final Lock lock = new ReentrantLock();

    // Guarded by the lock
    private final Map<String, Long> byAccount = new HashMap<>();
    private final Map<Owner, Long> byUser = new HashMap<>();
    private long takenBytes;

    /** Who pays for a subscription. The user is empty for clients without a login. */
    record Owner(String account, String user) {
        // Written out, because the generated methods of a record take 15 ms at their first call.
        @Override
        public boolean equals(Object other) {
            return other instanceof Owner that && account.equals(that.account) && user.equals(that.user);
        }

        @Override
        public int hashCode() {
            return 31 * account.hashCode() + user.hashCode();
        }
    }

    /** @param peerBytes what the subscriptions of other nodes take on this one */
    SubscriptionMemory(long maxBytes, LongSupplier peerBytes) {
        this.maxBytes = maxBytes;
        this.peerBytes = peerBytes;
    }

    static SubscriptionMemory ofThisProcess(LongSupplier peerBytes) {
        return new SubscriptionMemory(Runtime.getRuntime().maxMemory() / 4, peerBytes);
    }

    /**
     * Returns false if the connection, its user or its account would exceed its share.
     *
     * @param connectionBytes that the connection has taken already
     */
    boolean tryTake(Owner owner, long bytes, long connectionBytes) {
        lock.lock();
        try {
            long free = maxBytes - peerBytes.getAsLong() - takenBytes - bytes;
            boolean isEnough = connectionBytes + bytes <= free
                    && byUser.getOrDefault(owner, 0L) + bytes <= USER_FACTOR * free
                    && byAccount.getOrDefault(owner.account, 0L) + bytes <= ACCOUNT_FACTOR * free;
            if (isEnough) {
                add(owner, bytes);
            }
            return isEnough;
        } finally {
            lock.unlock();
        }
    }

    void release(Owner owner, long bytes) {
        lock.lock();
        try {
            add(owner, -bytes);
        } finally {
            lock.unlock();
        }
    }

    private void add(Owner owner, long bytes) {
        takenBytes += bytes;
        add(byUser, owner, bytes);
        add(byAccount, owner.account, bytes);
    }

    private static <K> void add(Map<K, Long> sums, K key, long bytes) {
        sums.merge(key, bytes, Long::sum);
        sums.remove(key, 0L);
    }

    /** By the clients of this node. */
    long takenBytes() {
        lock.lock();
        try {
            return takenBytes;
        } finally {
            lock.unlock();
        }
    }
}
