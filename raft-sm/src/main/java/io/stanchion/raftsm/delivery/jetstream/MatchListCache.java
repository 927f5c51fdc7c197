package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.memory.MemoryPool;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Bounds the ranges that all {@link MatchWindow windows} list beyond those that their consumers have paid for. The least recently used window
 * loses them, and scans again when it needs them. Owned by the leader's thread.
 */
final class MatchListCache {
    private static final int RANGE_BYTES = 192;
    private static final long RANGES_MAX = MemoryPool.MATCH_LISTS.fixedBytes() / RANGE_BYTES;

    /** The least recently used first. */
    private final Map<MatchWindow, Integer> rangesByWindow = new LinkedHashMap<>();

    private long ranges;

    /** Records a use of a window, which may shorten other windows. */
    void put(MatchWindow window, int unpaidRanges) {
        remove(window);
        if (unpaidRanges <= 0) {
            return;
        }
        while (ranges > 0 && ranges + unpaidRanges > RANGES_MAX) {
            MatchWindow oldest = rangesByWindow.keySet().iterator().next();
            remove(oldest);
            oldest.dropUnpaid();
        }
        rangesByWindow.put(window, unpaidRanges);
        ranges += unpaidRanges;
    }

    /** How many ranges fit without shortening a window. */
    long room() {
        return Math.max(0, RANGES_MAX - ranges);
    }

    void remove(MatchWindow window) {
        Integer held = rangesByWindow.remove(window);
        ranges -= held == null ? 0 : held;
    }
}
