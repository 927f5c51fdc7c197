package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The consumer sequence with which each pending message was first delivered, for the ack floor and for advisories. Owned by the leader's thread.
 *
 * <p>The messages 10, 12 and 15, delivered with the consumer sequences 4, 5 and 6, are one run. If 10 is acknowledged, the oldest pending
 * message is 12. Its first delivery was 5, so the floor is 4, however often 12 is redelivered.
 *
 * <p>Invariant: runs do not overlap. Runs without a pending message are pruned whenever the number of runs has doubled.
 */
final class FirstDeliverySequences {
    private static final int PRUNED_SIZE_MIN = 4;

    /** By their first stream sequence. */
    private final TreeMap<Long, Run> runs = new TreeMap<>();

    /** With order per key, these replace the runs: the consumer sequence by the stream sequence, in the order of delivery. */
    private Map<Long, Long> unordered = Map.of();

    private int pruneAtSize = PRUNED_SIZE_MIN;

    /** The floor that an earlier leader has reported. It stands in for the first deliveries that this leader has not seen. */
    private long knownFloor;

    /** Messages that got consecutive consumer sequences, beginning with {@code first}. */
    private record Run(SequenceSpan messages, long first) {}

    FirstDeliverySequences(long reportedFloor) {
        knownFloor = reportedFloor;
    }

    /** Records that these messages were delivered for the first time, with the consumer sequences from {@code first} on. */
    void add(SequenceSpan messages, long first, PendingMessages pending) {
        assert runs.isEmpty() || runs.lastEntry().getValue().messages.last() < messages.first() : messages;
        runs.put(messages.first(), new Run(messages, first));
        Map.Entry<Long, Run> before = runs.lowerEntry(messages.first());
        if (before != null
                && before.getValue().first + before.getValue().messages.size() == first) {
            join(before.getValue(), messages);
        }
        if (runs.size() >= pruneAtSize) {
            runs.values().removeIf(run -> !pending.hasAny(run.messages.first(), run.messages.last()));
            pruneAtSize = Math.max(PRUNED_SIZE_MIN, 2 * runs.size());
        }
    }

    void addUnordered(long sequence, long consumerSequence) {
        if (unordered.isEmpty()) {
            unordered = new LinkedHashMap<>();
        }
        unordered.put(sequence, consumerSequence);
    }

    void removeUnordered(long sequence) {
        if (!unordered.isEmpty() && unordered.remove(sequence) != null && unordered.isEmpty()) {
            unordered = Map.of(); // a hash table never shrinks
        }
    }

    /** Like {@link #floor}. It stays while the first delivery of an unacknowledged message is unknown. */
    long floorOfUnordered(long unacknowledged, long lastUsed) {
        if (unordered.size() == unacknowledged) {
            knownFloor = unordered.isEmpty()
                    ? lastUsed
                    : unordered.values().iterator().next() - 1;
        }
        return knownFloor;
    }

    private void join(Run before, SequenceSpan messages) {
        SequenceSpan earlier = before.messages;
        boolean isContiguous = earlier.gaps() == 0 && messages.gaps() == 0 && earlier.last() + 1 == messages.first();
        if (isContiguous || SequenceSpan.fitsBitmap(earlier.first(), messages.last())) {
            SequenceSpan both =
                    isContiguous ? SequenceSpan.of(earlier.first(), messages.last()) : earlier.followedBy(messages);
            runs.remove(messages.first());
            runs.put(earlier.first(), new Run(both, before.first));
        }
    }

    /** The consumer sequence of the first delivery of a pending message; 0 if an earlier leader has delivered it, or if it was not sent. */
    long firstOf(long sequence) {
        Map.Entry<Long, Run> entry = runs.floorEntry(sequence);
        if (entry == null || !entry.getValue().messages.contains(sequence)) {
            return unordered.getOrDefault(sequence, 0L);
        }
        Run run = entry.getValue();
        return run.first + run.messages.part(run.messages.first(), sequence).size() - 1;
    }

    /** The consumer sequence before the first delivery of the oldest pending message; {@code lastUsed} if none is pending. */
    long floor(PendingMessages pending, long lastUsed) {
        if (pending.isEmpty()) {
            runs.clear();
            pruneAtSize = PRUNED_SIZE_MIN;
        }
        knownFloor = pending.isEmpty() ? lastUsed : Math.max(knownFloor, firstOf(pending.first()) - 1);
        return knownFloor;
    }
}
