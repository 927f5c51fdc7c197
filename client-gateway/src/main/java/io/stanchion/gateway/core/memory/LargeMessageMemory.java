package io.stanchion.gateway.core.memory;

import io.stanchion.gateway.core.memory.ClientMemory.Owner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A part of the heap for large messages. A message reserves its whole size before its first byte is read, and waits until that is possible. So
 * messages that have begun can always be completed. Thread-safe.
 *
 * <p>Users take turns, and the account that holds least comes first. A user may hold half of the memory, or one message of any size. A message
 * that is larger than the memory is admitted alone.
 *
 * <p>A node has one instance for each source: clients, the disk, and other nodes. A message from the first two may wait for the third on another
 * node, so a shared instance could deadlock.
 */
public final class LargeMessageMemory {
    /** The divisor of the heap size, for each instance. */
    public static final int HEAP_PART = 32;

    /** No limit on the heap leaves less than this part unused. */
    private static final int SPARE_HEAP_PART = 8;

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private final long maxBytes;
    private final Object lock = new Object();

    // Guarded by the lock
    /** The user whose turn is next comes first. */
    private final Map<Owner, Deque<Reservation>> waiting = new LinkedHashMap<>();

    private final Map<Owner, Long> byUser = new HashMap<>();
    private final Map<String, Long> byAccount = new HashMap<>();
    private long heldBytes;

    public LargeMessageMemory() {
        this(HEAP_BYTES / HEAP_PART);
    }

    LargeMessageMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Returns why this node cannot hold a message at all, with the remedy; empty if it can. The message may have been accepted by another node, or
     * with an earlier configuration.
     */
    public static String problem(int bytes) {
        return bytes <= HEAP_BYTES / SPARE_HEAP_PART
                ? ""
                : "its " + bytes + " bytes are too many for the heap of this node (" + (HEAP_BYTES >> 20)
                        + " MB); set STANCHION_HEAP to " + ((bytes >> 20) + 1) * HEAP_PART + "m";
    }

    /**
     * Asks for memory. Returns at once.
     *
     * @param onGranted called at most once, on any thread, perhaps before this method returns; must not block
     */
    public Reservation reserve(Owner owner, int bytes, Consumer<Reservation> onGranted) {
        Reservation reservation = new Reservation(owner, bytes, onGranted);
        synchronized (lock) {
            waiting.computeIfAbsent(owner, first -> new ArrayDeque<>()).add(reservation);
        }
        grant();
        return reservation;
    }

    private void grant() {
        List<Reservation> granted = new ArrayList<>();
        synchronized (lock) {
            for (Reservation next = next();
                    next != null && (heldBytes == 0 || heldBytes + next.bytes <= maxBytes);
                    next = next()) {
                Deque<Reservation> ofUser = waiting.remove(next.owner);
                if (ofUser != null && ofUser.remove(next) && !ofUser.isEmpty()) {
                    waiting.put(next.owner, ofUser);
                }
                next.isHeld = true;
                charge(next.owner, next.bytes);
                granted.add(next);
            }
        }
        granted.forEach(reservation -> reservation.onGranted.accept(reservation));
    }

    /** Chosen without regard to the free memory, so that smaller messages cannot starve a larger one. */
    private @Nullable Reservation next() {
        Reservation next = null;
        for (Deque<Reservation> ofUser : waiting.values()) {
            Reservation first = ofUser.element();
            long held = byUser.getOrDefault(first.owner, 0L);
            boolean isWithinShare = held == 0 || held + first.bytes <= maxBytes / 2;
            if (isWithinShare && (next == null || heldByAccountOf(first) < heldByAccountOf(next))) {
                next = first;
            }
        }
        return next;
    }

    private long heldByAccountOf(Reservation reservation) {
        return byAccount.getOrDefault(reservation.owner.account(), 0L);
    }

    private void charge(Owner owner, long bytes) {
        heldBytes += bytes;
        byUser.merge(owner, bytes, Long::sum);
        byUser.remove(owner, 0L);
        byAccount.merge(owner.account(), bytes, Long::sum);
        byAccount.remove(owner.account(), 0L);
    }

    /** The memory for one message, or its place in the queue. */
    public final class Reservation {
        private final Owner owner;
        private final int bytes;
        private final Consumer<Reservation> onGranted;

        /** Guarded by the lock. */
        private boolean isHeld;

        private Reservation(Owner owner, int bytes, Consumer<Reservation> onGranted) {
            this.owner = owner;
            this.bytes = bytes;
            this.onGranted = onGranted;
        }

        /** Returns the memory, or leaves the queue. May be called repeatedly. A concurrent grant may still be reported afterwards. */
        public void release() {
            synchronized (lock) {
                Deque<Reservation> ofUser = waiting.get(owner);
                if (isHeld) {
                    isHeld = false;
                    charge(owner, -bytes);
                } else if (ofUser != null && ofUser.remove(this) && ofUser.isEmpty()) {
                    waiting.remove(owner);
                }
            }
            grant();
        }
    }
}
