package io.stanchion.raftsm.delivery.jetstream;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Bounds the ranges that all {@link MatchWindow windows} list beyond those that their consumers have paid for. The least recently used window
 * loses them, and scans again when it needs them. Owned by the leader's thread.
 */
final class MatchListCache {
    private static final int RANGE_BYTES = 192;

    private final ScanMemory memory;
    private final long rangesMax;

    /** The least recently used first. */
    private final Map<MatchWindow, Integer> rangesByWindow = new LinkedHashMap<>();

    private long ranges;

    MatchListCache(ScanMemory memory) {
        this.memory = memory;
        this.rangesMax = memory.listBytesMax() / RANGE_BYTES;
    }

    ScanMemory memory() {
        return memory;
    }

    /** Records a use of a window, which may shorten other windows. */
    void put(MatchWindow window, int unpaidRanges) {
        remove(window);
        if (unpaidRanges <= 0) {
            return;
        }
        while (ranges > 0 && ranges + unpaidRanges > rangesMax) {
            MatchWindow oldest = rangesByWindow.keySet().iterator().next();
            remove(oldest);
            oldest.dropUnpaid();
        }
        rangesByWindow.put(window, unpaidRanges);
        ranges += unpaidRanges;
    }

    /** How many ranges fit without shortening a window. */
    long room() {
        return Math.max(0, rangesMax - ranges);
    }

    void remove(MatchWindow window) {
        Integer held = rangesByWindow.remove(window);
        ranges -= held == null ? 0 : held;
    }
}
