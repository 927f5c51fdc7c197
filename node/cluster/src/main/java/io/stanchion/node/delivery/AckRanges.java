package io.stanchion.node.delivery;

import io.stanchion.proto.command.AckProto;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Acks of one subscription, merged into ranges of sequences. Not thread-safe. */
final class AckRanges {
    static final int INITIAL_CAPACITY = 4;

    private final String ackInbox;
    private long[] sequences = new long[INITIAL_CAPACITY];
    private int size;

    /** How far the subscriber's prefetch buffer has delivered; null if it has delivered nothing. */
    private PrefetchBuffers.@Nullable Delivered delivered;

    AckRanges(String ackInbox) {
        this.ackInbox = ackInbox;
    }

    /** By how many acks the capacity grows if another one is added. */
    int nextGrowth() {
        return size == sequences.length ? size : 0;
    }

    void add(long sequence) {
        if (size == sequences.length) {
            sequences = Arrays.copyOf(sequences, 2 * size);
        }
        sequences[size++] = sequence;
    }

    /** Records that an ack has released another message from the prefetch buffer. */
    void delivered(PrefetchBuffers.Delivered latest) {
        // Another thread may report the end of the buffer before the ack that released its last message.
        if (delivered == null || !delivered.isLast() || delivered.bufferNumber() < latest.bufferNumber()) {
            delivered = latest;
        }
    }

    void add(AckProto ranges) {
        for (int i = 0; i < ranges.getRangesCount(); i += 2) {
            for (long more = 0; more <= ranges.getRanges(i + 1); more++) {
                add(ranges.getRanges(i) + more);
            }
        }
    }

    /** Acks may repeat and arrive in any order; the ranges are sorted and do not overlap. */
    AckProto toProto() {
        Arrays.sort(sequences, 0, size);
        AckProto.Builder ack = AckProto.newBuilder().setAckInbox(ackInbox);
        int i = 0;
        while (i < size) {
            long first = sequences[i];
            long last = first;
            while (i < size && sequences[i] - 1 <= last) {
                last = sequences[i++];
            }
            ack.addRanges(first).addRanges(last - first);
        }
        if (delivered != null) {
            ack.setPrefetch(delivered.bufferNumber())
                    .setDeliveredUntil(delivered.until())
                    .setPrefetchEnded(delivered.isLast());
        }
        return ack.build();
    }
}
