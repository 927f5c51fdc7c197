package io.stanchion.node.oldstore;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.ArrayList;
import java.util.List;

/**
 * Messages that a durable of the old server was sent, and has not acknowledged. Where records are missing, every later message may be one of
 * them, until its ack is found.
 */
public final class UnacknowledgedMessages {
    private final PendingMessages sequences = new PendingMessages();

    public void add(long sequence) {
        add(sequence, sequence);
    }

    public void addAllAfter(long sequence) {
        add(sequence + 1, Long.MAX_VALUE - 1);
    }

    /** Adds the sequences above the first one, up to and including the second one. */
    public void addBetween(long after, long last) {
        if (after < last) {
            add(after + 1, last);
        }
    }

    public void addAll(UnacknowledgedMessages others) {
        others.sequences.ranges().forEach(range -> add(range.first(), range.last()));
    }

    public void addAll(SequenceRanges others) {
        for (int i = 0; i < others.ranges(); i++) {
            add(others.first(i), others.last(i));
        }
    }

    public void addAll(SequenceSpan others) {
        for (long first = others.first(); first <= others.last(); first = others.ceiling(others.lastOfRun(first) + 1)) {
            add(first, others.lastOfRun(first));
        }
    }

    private void add(long first, long last) {
        sequences.remove(first, last);
        sequences.add(new Range(first, last, 0, 0, 0));
    }

    public boolean contains(long sequence) {
        return sequences.rangeContaining(sequence) != null;
    }

    public void remove(long sequence) {
        sequences.remove(sequence, sequence);
    }

    public void removeAll(UnacknowledgedMessages others) {
        others.sequences.ranges().forEach(range -> sequences.remove(range.first(), range.last()));
    }

    public SequenceRanges upTo(long lastSent) {
        List<Long> pairs = new ArrayList<>();
        for (Range range : sequences.ranges()) {
            if (range.first() <= lastSent) {
                pairs.addAll(List.of(range.first(), Math.min(range.last(), lastSent) - range.first()));
            }
        }
        return SequenceRanges.fromPairs(pairs);
    }
}
