package io.stanchion.raftsm.model;

import java.util.Arrays;

/** The messages that a start policy selects in a part of a stream. All are counted, but only the first ones are listed. Not thread-safe. */
final class Selection {
    private static final int LISTED_MAX = 1 << 20;

    final long first;
    final long last;

    /** The earlier messages are delivered already, and are listed only. */
    final long countedFrom;

    private long[] listed = new long[2];
    private int size;
    private long listedUntil;
    private long count;

    Selection(long first, long countedFrom, long last) {
        this.first = first;
        this.countedFrom = countedFrom;
        this.last = last;
        listedUntil = last;
    }

    /** Adds a message that was not added before, in any order. A message outside of {@code first..last} is ignored. */
    void add(long sequence) {
        if (size == LISTED_MAX) {
            Arrays.sort(listed, 0, size);
            size = LISTED_MAX / 2;
            listedUntil = listed[size - 1];
        } else if (size == listed.length) {
            listed = Arrays.copyOf(listed, 2 * size);
        }
        if (sequence >= first && sequence <= listedUntil) {
            listed[size++] = sequence;
        }
        count += sequence >= countedFrom && sequence <= last ? 1 : 0;
    }

    /** Ends the list at a sequence that no added message is beyond, and counts the messages after it. */
    void endList(long until, long laterMessages) {
        listedUntil = until;
        count += laterMessages;
    }

    void clear() {
        size = 0;
        count = 0;
        listedUntil = last;
    }

    long count() {
        return count;
    }

    /** All selected messages up to this sequence are listed. */
    long listedUntil() {
        return listedUntil;
    }

    long[] toSortedArray() {
        Arrays.sort(listed, 0, size);
        return Arrays.copyOf(listed, size);
    }
}
