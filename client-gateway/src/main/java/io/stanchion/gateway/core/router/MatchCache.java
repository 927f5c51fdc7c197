package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Caches the subjects to which one thread publishes, with their subscribers, for all accounts together. A message to a cached subject is
 * routed without allocating and without matching. The cache is direct-mapped: a new subject replaces the subject in its slot. Not
 * thread-safe: each event loop has its own.
 */
public final class MatchCache {
    /** Longer subjects are not cached, so that clients cannot fill the heap with them. */
    private static final int LENGTH_MAX = 256;

    /** Each ack of JetStream has a subject of its own. In the cache, they would only replace the subjects that are used again. */
    private static final byte[] ACK_PREFIX = Subject.of("$JS.ACK.").array();

    private final @Nullable SubjectMatch[] slots;

    /** Most clients publish to one subject several times in a row. Comparing the subject is faster than computing its fingerprint. */
    private @Nullable SubjectMatch latest;

    /**
     * @param size a power of two
     */
    public MatchCache(int size) {
        if (Integer.bitCount(size) != 1) {
            throw new IllegalArgumentException("not a power of two: " + size);
        }
        this.slots = new SubjectMatch[size];
    }

    /**
     * The match for a subject, valid until the next call.
     *
     * @param router the router of the publisher's account
     * @param start offset of the subject in {@code source}
     */
    public SubjectMatch find(Router router, byte[] source, int start, int length) {
        SubjectMatch last = latest;
        if (last != null && last.isOf(router) && last.subject().isAt(source, start, length)) {
            last.refresh();
            return last;
        }
        if (isAck(source, start, length)) {
            return new SubjectMatch(router, Subject.copyOf(source, start, length), 0);
        }
        SubjectMatch found = findByFingerprint(router, source, start, length);
        latest = found;
        return found;
    }

    private static boolean isAck(byte[] source, int start, int length) {
        return length > ACK_PREFIX.length
                && source[start] == ACK_PREFIX[0]
                && Arrays.equals(ACK_PREFIX, 0, ACK_PREFIX.length, source, start, start + ACK_PREFIX.length);
    }

    private SubjectMatch findByFingerprint(Router router, byte[] source, int start, int length) {
        long fingerprint = fingerprint(router, source, start, length);
        int slot = (int) (fingerprint ^ (fingerprint >>> 32)) & (slots.length - 1);
        SubjectMatch known = slots[slot];
        if (known != null
                && known.fingerprint() == fingerprint
                && known.isOf(router)
                && known.subject().isAt(source, start, length)) {
            known.refresh();
            return known;
        }
        SubjectMatch match = new SubjectMatch(router, Subject.copyOf(source, start, length), fingerprint);
        if (length <= LENGTH_MAX) {
            slots[slot] = match;
        }
        return match;
    }

    private static long fingerprint(Router router, byte[] source, int start, int length) {
        long h = length ^ router.salt();
        for (int i = start; i < start + length; i++) {
            h = 0x100000001B3L * (h ^ source[i]);
        }
        return h;
    }
}
