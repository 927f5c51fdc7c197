package io.stanchion.raftsm.model;

import java.util.Arrays;

/** Keeps the lowest of any number of distinct sequences, in bounded memory. Not thread-safe. */
final class LowestSequences {
    private final int keptMax;
    private long[] kept = new long[2];
    private int size;
    private long completeUntil;

    /** @param last later sequences are ignored */
    LowestSequences(int keptMax, long last) {
        this.keptMax = keptMax;
        completeUntil = last;
    }

    void add(long sequence) {
        if (size == keptMax) {
            Arrays.sort(kept, 0, size);
            size = keptMax / 2;
            completeUntil = kept[size - 1];
        } else if (size == kept.length) {
            kept = Arrays.copyOf(kept, Math.min(keptMax, 2 * size));
        }
        if (sequence <= completeUntil) {
            kept[size++] = sequence;
        }
    }

    /** All sequences up to this one are kept. */
    long completeUntil() {
        return completeUntil;
    }

    long[] toSortedArray() {
        Arrays.sort(kept, 0, size);
        return Arrays.copyOf(kept, size);
    }
}
