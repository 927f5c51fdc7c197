package io.stanchion.gateway.connection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits connections, as for {@code max_connections}. If all slots are taken, a new client evicts an unauthenticated client: the oldest one of the network
 * that has the most. So an attacker who opens connections without logging in evicts its own connections. Eviction also starts when
 * unauthenticated clients exceed their memory limit, because no user can be charged for them yet. Thread-safe.
 */
public final class ConnectionSlots {
    private final long unauthenticatedBytesMax;
    private volatile int max;
    private final Object lock = new Object();

    // Guarded by the lock
    private int taken;
    private long lastNumber;
    private long unauthenticatedBytes;

    /** The slots of clients that have not completed CONNECT, by network, oldest first. No set is empty. */
    private final Map<Long, NavigableSet<Slot>> unauthenticatedByNetwork = new HashMap<>();

    /** The same sets, in the order of eviction. A set must not change while it is in here. */
    private final NavigableSet<NavigableSet<Slot>> largestFirst = new TreeSet<>((a, b) -> a.size() == b.size()
            ? Long.compare(a.first().number, b.first().number)
            : Integer.compare(b.size(), a.size()));

    public ConnectionSlots(int max, long unauthenticatedBytesMax) {
        this.unauthenticatedBytesMax = unauthenticatedBytesMax;
        this.max = max;
    }

    /** One connection. */
    public final class Slot {
        private final long number;
        private volatile Runnable onLost;

        // Guarded by the lock
        private long network;
        private long bytes;
        private boolean hasLeft;

        private Slot(long number, long network, long bytes, Runnable onLost) {
            this.number = number;
            this.network = network;
            this.bytes = bytes;
            this.onLost = onLost;
        }

        /** The client has completed CONNECT and can no longer be evicted. Returns false if it has just been evicted. */
        public boolean confirm() {
            synchronized (lock) {
                return removeUnauthenticated(this);
            }
        }

        /** Charges further memory until {@link #confirm}. That may evict other clients, or this one. */
        public void grow(long moreBytes) {
            List<Slot> evicted = new ArrayList<>();
            synchronized (lock) {
                if (removeUnauthenticated(this)) {
                    bytes += moreBytes;
                    addUnauthenticated(this);
                }
                while (unauthenticatedBytes > unauthenticatedBytesMax) {
                    evicted.add(evictOne());
                }
            }
            evicted.forEach(lost -> lost.onLost.run());
        }

        /** Counts the client for another network. */
        void moveTo(long otherNetwork) {
            synchronized (lock) {
                if (removeUnauthenticated(this)) {
                    network = otherNetwork;
                    addUnauthenticated(this);
                }
            }
        }

        /** Replaces the eviction handler when another component takes over the client. The handler must close the connection. */
        Slot withEvictionHandler(Runnable changed) {
            onLost = changed;
            return this;
        }

        /** The connection has closed. Idempotent. */
        public void release() {
            synchronized (lock) {
                if (!hasLeft) {
                    hasLeft = true;
                    removeUnauthenticated(this);
                    taken--;
                }
            }
        }
    }

    void limit(int changedMax) {
        max = changedMax;
    }

    /**
     * Acquires a slot for a new connection. Returns null if none is available.
     *
     * @param network see {@link io.stanchion.gateway.security.AddressLimitKey}
     * @param onLost called on any thread when the client is evicted; must close the connection and not block
     */
    public @Nullable Slot tryAcquire(long network, ClientPortSettings port, Runnable onLost) {
        return tryAcquire(network, ConnectionHeapCost.beforeLogin(port), onLost);
    }

    /** @param bytes the memory that the connection uses until its client has completed CONNECT */
    public @Nullable Slot tryAcquire(long network, long bytes, Runnable onLost) {
        List<Slot> evicted = new ArrayList<>();
        Slot slot = null;
        synchronized (lock) {
            while ((taken >= max || unauthenticatedBytes + bytes > unauthenticatedBytesMax)
                    && !largestFirst.isEmpty()) {
                evicted.add(evictOne());
            }
            if (taken < max) {
                taken++;
                slot = new Slot(++lastNumber, network, bytes, onLost);
                addUnauthenticated(slot);
            }
        }
        evicted.forEach(lost -> lost.onLost.run());
        return slot;
    }

    private Slot evictOne() {
        Slot oldest = largestFirst.first().first();
        oldest.release();
        return oldest;
    }

    private void addUnauthenticated(Slot slot) {
        NavigableSet<Slot> ofNetwork = unauthenticatedByNetwork.computeIfAbsent(
                slot.network, network -> new TreeSet<>(Comparator.comparingLong(each -> each.number)));
        if (!ofNetwork.isEmpty()) {
            largestFirst.remove(ofNetwork);
        }
        ofNetwork.add(slot);
        largestFirst.add(ofNetwork);
        unauthenticatedBytes += slot.bytes;
    }

    /** Returns false if the slot does not belong to an unauthenticated client. */
    private boolean removeUnauthenticated(Slot slot) {
        NavigableSet<Slot> ofNetwork = unauthenticatedByNetwork.get(slot.network);
        if (ofNetwork == null || !ofNetwork.contains(slot)) {
            return false;
        }
        largestFirst.remove(ofNetwork);
        ofNetwork.remove(slot);
        if (ofNetwork.isEmpty()) {
            unauthenticatedByNetwork.remove(slot.network);
        } else {
            largestFirst.add(ofNetwork);
        }
        unauthenticatedBytes -= slot.bytes;
        return true;
    }
}
