package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.MemoryCharge;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The reply subjects of the plain NATS requests that one connection has sent. Thread-safe.
 *
 * <p>A subject stays until its first reply, and at least until {@link #RECENT} more requests have been sent, because a request may have several
 * replies. The oldest subjects are evicted if there are too many, or if the client's share of the memory is used up. Only a hash of each subject
 * is kept, so that a client with few open requests needs no share.
 */
final class ExpectedReplies {
    static final int RECENT = 32;

    /** Not charged. */
    static final int CAPACITY_MIN = 2 * RECENT;

    static final int CAPACITY_MAX = 1 << 14;

    /** The lowest bit of an entry. */
    private static final long ANSWERED = 1;

    private static final long[] EMPTY = {};
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** The oldest first. */
    private long[] entries = EMPTY;

    private int size;
    private boolean hasForgotten;
    private @Nullable MemoryCharge charge;

    /**
     * Sets the owner that is charged from now on. Open requests are kept, because a reload must not drop their replies.
     *
     * @param changed null once the connection is closed
     */
    synchronized void chargeTo(@Nullable MemoryCharge changed) {
        if (charge != null) {
            charge.release();
        }
        charge = changed;
        if (entries.length > CAPACITY_MIN && !tryCover(entries.length)) {
            keepNewest(CAPACITY_MIN);
        }
    }

    synchronized void add(Subject reply) {
        if (size == entries.length) {
            makeRoom();
        }
        entries[size++] = hash(reply);
    }

    /** Records a reply. Returns false if the connection has not requested a reply at this subject. */
    synchronized boolean tryAnswer(Subject subject) {
        long hash = hash(subject);
        for (int i = size - 1; i >= 0; i--) {
            if ((entries[i] & ~ANSWERED) == hash) {
                entries[i] |= ANSWERED;
                return true;
            }
        }
        return false;
    }

    /** Whether a subject has been removed, so that {@link #tryAnswer} may refuse a reply that was requested. */
    synchronized boolean hasForgotten() {
        return hasForgotten;
    }

    private void makeRoom() {
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if ((entries[i] & ANSWERED) == 0 || i >= size - RECENT) {
                entries[kept++] = entries[i];
            }
        }
        hasForgotten |= kept < size;
        size = kept;
        int wanted = size <= CAPACITY_MIN / 4 * 3 ? CAPACITY_MIN : Math.min(2 * size, CAPACITY_MAX);
        keepNewest(tryCover(wanted) ? wanted : entries.length);
    }

    /** Leaves at least a quarter of the capacity free. */
    private void keepNewest(int capacity) {
        int evicted = Math.max(0, size - capacity / 4 * 3);
        entries = Arrays.copyOfRange(entries, evicted, evicted + capacity);
        hasForgotten |= evicted > 0;
        size -= evicted;
    }

    private boolean tryCover(int capacity) {
        long bytes = (long) Long.BYTES * (capacity - CAPACITY_MIN);
        return charge == null ? bytes == 0 : charge.tryResize(bytes);
    }

    /** FNV-1a. Only the client chooses the subjects, so a collision on purpose harms nobody else. */
    private static long hash(Subject subject) {
        long hash = FNV_OFFSET;
        for (byte b : subject.array()) {
            hash = (hash ^ b) * FNV_PRIME;
        }
        return hash << 1;
    }
}
