package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The consumer sequence with which each pending message was first delivered, for the ack floor and for advisories. Owned by the leader's thread.
 *
 * <p>The messages 10, 12 and 15, delivered with the consumer sequences 4, 5 and 6, are one run. If 10 is acknowledged, the oldest pending
 * message is 12. Its first delivery was 5, so the floor is 4, however often 12 is redelivered.
 *
 * <p>Invariant: runs do not overlap. Runs without a pending message are pruned in steps, faster than runs are added.
 */
final class FirstDeliverySequences {
    // A step of pruning follows when the runs have doubled, but after at least and at most this many new runs.
    private static final int ADDED_MIN = 4;
    private static final int ADDED_MAX = 256;

    private static final int PRUNED_PER_STEP = 4 * ADDED_MAX;

    /** More than the ranges that one report settles. */
    private static final int PRUNED_PER_REPORT = 32_768;

    /** Messages that got consecutive consumer sequences. In place of a term, a range has the first of those sequences. */
    private final PendingMessages runs = new PendingMessages();

    /** With order per key, these replace the runs: the consumer sequence by the stream sequence, in the order of delivery. */
    private Map<Long, Long> unordered = Map.of();

    private int pruneAtSize = ADDED_MIN;

    /** Where pruning continues. */
    private long pruneFrom;

    /** The floor that an earlier leader has reported. It stands in for the first deliveries that this leader has not seen. */
    private long knownFloor;

    FirstDeliverySequences(long reportedFloor) {
        knownFloor = reportedFloor;
    }

    /** Records that these messages were delivered for the first time, with the consumer sequences from {@code first} on. */
    void add(SequenceSpan messages, long first, PendingMessages pending) {
        Range before = runs.atOrBefore(messages.first());
        if (before == null || before.term() + before.size() != first || !tryJoin(before, messages)) {
            put(messages, first);
        }
        if (runs.rangeCount() >= pruneAtSize) {
            prune(pending, PRUNED_PER_STEP);
        }
    }

    private void put(SequenceSpan messages, long first) {
        runs.restore(new Range(messages.first(), messages.last(), messages.gaps(), 0, 0, 0, first, false));
    }

    private void prune(PendingMessages pending, int runsMax) {
        runs.dropBelow(startOfRunAt(pending.first()));
        List<Range> examined = runs.within(startOfRunAt(pruneFrom), Long.MAX_VALUE, runsMax);
        for (Range run : examined) {
            if (!pending.hasAny(run.first(), run.last())) {
                runs.remove(run.first(), run.last());
            }
        }
        pruneFrom = examined.size() < runsMax ? 0 : examined.get(runsMax - 1).last() + 1;
        pruneAtSize = runs.rangeCount() + Math.max(ADDED_MIN, Math.min(ADDED_MAX, runs.rangeCount()));
    }

    /** A run must not be cut, because its consumer sequence is that of its first message. */
    private long startOfRunAt(long sequence) {
        Range run = runs.atOrAfter(sequence);
        return run == null ? sequence : run.first();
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

    private boolean tryJoin(Range before, SequenceSpan messages) {
        SequenceSpan earlier = before.span();
        boolean isContiguous = earlier.gaps() == 0 && messages.gaps() == 0 && earlier.last() + 1 == messages.first();
        if (isContiguous || SequenceSpan.fitsBitmap(earlier.first(), messages.last())) {
            SequenceSpan both =
                    isContiguous ? SequenceSpan.of(earlier.first(), messages.last()) : earlier.followedBy(messages);
            runs.remove(earlier.first(), earlier.last());
            put(both, before.term());
            return true;
        }
        return false;
    }

    /** The consumer sequence of the first delivery of a pending message; 0 if an earlier leader has delivered it, or if it was not sent. */
    long firstOf(long sequence) {
        Range run = runs.rangeContaining(sequence);
        return run == null
                ? unordered.getOrDefault(sequence, 0L)
                : run.term() + run.part(run.first(), sequence).size() - 1;
    }

    /** The consumer sequence before the first delivery of the oldest pending message; {@code lastUsed} if none is pending. */
    long floor(PendingMessages pending, long lastUsed) {
        if (runs.rangeCount() > 2 * pending.size()) {
            prune(pending, PRUNED_PER_REPORT);
        }
        knownFloor = pending.isEmpty() ? lastUsed : Math.max(knownFloor, firstOf(pending.first()) - 1);
        return knownFloor;
    }
}
