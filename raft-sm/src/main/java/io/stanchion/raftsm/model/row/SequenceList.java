package io.stanchion.raftsm.model.row;

import io.stanchion.proto.Varints;
import java.util.Arrays;

/**
 * A short list of ascending sequences in an {@link IndexRow}. It stays in its stored form, the differences as varints. So writing the row only
 * copies bytes, and a sequence takes about two bytes of the cache. Searches are linear.
 */
public final class SequenceList {
    private static final int GROWTH_BYTES = 16;

    private byte[] deltas;
    private int length;
    private int size;
    private long last;

    public SequenceList() {
        deltas = new byte[GROWTH_BYTES];
    }

    public SequenceList(IndexRowReader value) {
        this(value, value.smallNumber());
    }

    private SequenceList(IndexRowReader value, int size) {
        this.size = size;
        int start = value.position();
        for (int i = 0; i < size; i++) {
            last += value.number();
        }
        deltas = value.bytesSince(start);
        length = deltas.length;
    }

    public void encode(IndexRowWriter value) {
        value.number(size).bytes(deltas, length);
    }

    public int heapBytes() {
        return 48 + deltas.length;
    }

    public int size() {
        return size;
    }

    /** 0 if the list is empty. */
    public long first() {
        return ceiling(0);
    }

    /** 0 if the list is empty. */
    public long last() {
        return last;
    }

    /** The first sequence from this one on; 0 if there is none. */
    public long ceiling(long from) {
        if (size == 0 || from > last) {
            return 0;
        }
        IndexRowReader reader = new IndexRowReader(deltas);
        long sequence = reader.number();
        while (sequence < from) {
            sequence += reader.number();
        }
        return sequence;
    }

    /** The last sequence up to this one; 0 if there is none. */
    public long floor(long to) {
        if (to >= last) {
            return last;
        }
        IndexRowReader reader = new IndexRowReader(deltas);
        long found = 0;
        for (long sequence = reader.number(); sequence <= to; sequence += reader.number()) {
            found = sequence;
        }
        return found;
    }

    /** Adds a sequence after all others. */
    public void add(long sequence) {
        if (length + Varints.BYTES_MAX > deltas.length) {
            deltas = Arrays.copyOf(deltas, deltas.length + GROWTH_BYTES);
        }
        length = Varints.write(sequence - last, deltas, length);
        last = sequence;
        size++;
    }

    /** Removes a sequence that must be in the list. */
    public void remove(long sequence) {
        IndexRowReader reader = new IndexRowReader(deltas);
        int start = 0;
        long previous = 0;
        long found = reader.number();
        while (found < Math.min(sequence, last)) {
            start = reader.position();
            previous = found;
            found += reader.number();
        }
        if (size == 0 || found != sequence) {
            throw new IllegalStateException("a row of the index lacks the sequence " + sequence);
        }
        size--;
        if (sequence == last) {
            length = start;
            last = previous;
        } else {
            closeGap(start, sequence - previous, reader);
        }
    }

    /** Removes and returns the first sequences. Others must remain. */
    public SequenceList removeFirst(int count) {
        IndexRowReader reader = new IndexRowReader(deltas);
        SequenceList removed = new SequenceList(reader, count);
        size -= count;
        closeGap(0, removed.last, reader);
        return removed;
    }

    /** Adds the removed differences, from {@code start} to the reader, to the next one. A sum never needs more bytes than its parts. */
    private void closeGap(int start, long removedSum, IndexRowReader reader) {
        int end = Varints.write(removedSum + reader.number(), deltas, start);
        int restBytes = length - reader.position();
        System.arraycopy(deltas, reader.position(), deltas, end, restBytes);
        length = end + restBytes;
    }
}
