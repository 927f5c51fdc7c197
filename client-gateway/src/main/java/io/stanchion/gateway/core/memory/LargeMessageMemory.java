package io.stanchion.gateway.core.memory;

import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
    private final MemoryPlan plan;
    private final long maxBytes;
    private final Object lock = new Object();

    // Guarded by the lock
    /** The user whose turn is next comes first. */
    private final Map<Owner, Deque<Reservation>> waiting = new LinkedHashMap<>();

    private final MemoryLedger taken = new MemoryLedger();

    public LargeMessageMemory(MemoryPlan plan, MemoryPool pool) {
        this.plan = plan;
        this.maxBytes = plan.bytes(pool);
    }

    public LimitCounters limitCounters() {
        return plan.limitCounters();
    }

    /** See {@link MemoryPlan#largeMessageProblem}. */
    public String problem(int bytes) {
        return plan.largeMessageProblem(bytes);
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
        if (isWaiting(reservation)) {
            plan.limitCounters()
                    .record(
                            Limit.LARGE_MESSAGE_MEMORY,
                            "a message of {} bytes waits for memory account={} user={}",
                            bytes,
                            owner.account(),
                            owner.user());
        }
        return reservation;
    }

    private boolean isWaiting(Reservation reservation) {
        synchronized (lock) {
            return !reservation.isHeld && waiting.containsKey(reservation.owner);
        }
    }

    public Usage usage() {
        synchronized (lock) {
            return new Usage(
                    taken.total(),
                    waiting.values().stream().mapToInt(Deque::size).sum());
        }
    }

    private void grant() {
        List<Reservation> granted = new ArrayList<>();
        synchronized (lock) {
            for (Reservation next = next();
                    next != null && (taken.total() == 0 || taken.total() + next.bytes <= maxBytes);
                    next = next()) {
                Deque<Reservation> ofUser = waiting.remove(next.owner);
                if (ofUser != null && ofUser.remove(next) && !ofUser.isEmpty()) {
                    waiting.put(next.owner, ofUser);
                }
                next.isHeld = true;
                taken.add(next.owner, next.bytes);
                granted.add(next);
            }
        }
        granted.forEach(Reservation::report);
    }

    /** Chosen without regard to the free memory, so that smaller messages cannot starve a larger one. */
    private @Nullable Reservation next() {
        Reservation next = null;
        for (Deque<Reservation> ofUser : waiting.values()) {
            Reservation first = ofUser.element();
            if (first.isWithinShare() && (next == null || taken.ofAccount(first.owner) < taken.ofAccount(next.owner))) {
                next = first;
            }
        }
        return next;
    }

    /** @param waiting how many messages wait for memory */
    public record Usage(long bytes, int waiting) {
        public static final Usage NONE = new Usage(0, 0);
    }

    /** The memory for one message, or its place in the queue. */
    public final class Reservation {
        private final Owner owner;
        private final int bytes;

        /** Dropped after the call, so that a timer with this reservation does not keep the message on the heap. */
        private Consumer<Reservation> onGranted;

        /** Guarded by the lock. */
        private boolean isHeld;

        private Reservation(Owner owner, int bytes, Consumer<Reservation> onGranted) {
            this.owner = owner;
            this.bytes = bytes;
            this.onGranted = onGranted;
        }

        private void report() {
            Consumer<Reservation> listener = onGranted;
            onGranted = reported -> {};
            listener.accept(this);
        }

        private boolean isWithinShare() {
            long held = taken.ofUser(owner);
            return held == 0 || held + bytes <= maxBytes / 2;
        }

        /** Whether a message of another account waits for memory, and not just for its user's share. */
        public boolean delaysAnotherAccount() {
            synchronized (lock) {
                return isHeld
                        && waiting.values().stream()
                                .map(Deque::element)
                                .anyMatch(first -> first.isWithinShare()
                                        && !first.owner.account().equals(owner.account()));
            }
        }

        /** Returns the memory, or leaves the queue. May be called repeatedly. A concurrent grant may still be reported afterwards. */
        public void release() {
            synchronized (lock) {
                Deque<Reservation> ofUser = waiting.get(owner);
                if (isHeld) {
                    isHeld = false;
                    taken.add(owner, -bytes);
                } else if (ofUser != null && ofUser.remove(this) && ofUser.isEmpty()) {
                    waiting.remove(owner);
                }
            }
            grant();
        }
    }
}
