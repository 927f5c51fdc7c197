package io.stanchion.raftsm.delivery.state;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.ConsumerProgressOrBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The sequences of one consumer whose pending state has changed since its last report. The next report covers only these, and the messages
 * that were delivered for the first time since. The first report of a term covers everything. Owned by the leader's thread.
 *
 * <p>A change always names a whole range, and ranges do not overlap. So each pending range is either wholly in a report or not at all.
 */
public final class UnreportedChanges {
    /** The last sequence by the first. These intervals do not overlap. */
    private final TreeMap<Long, Long> changed = new TreeMap<>();

    /** All later messages count as changed. */
    private long baseSequence;

    public void add(long first, long last) {
        if (first > baseSequence) {
            return;
        }
        Map.Entry<Long, Long> other = changed.floorEntry(last);
        if (other != null && other.getKey() <= first && other.getValue() >= last) {
            return;
        }
        long mergedFirst = first;
        long mergedLast = last;
        while (other != null && other.getValue() >= first - 1) {
            mergedFirst = Math.min(mergedFirst, other.getKey());
            mergedLast = Math.max(mergedLast, other.getValue());
            changed.remove(other.getKey());
            other = changed.floorEntry(last);
        }
        changed.put(mergedFirst, mergedLast);
    }

    /** Makes the next report cover all messages. */
    public void addAll() {
        baseSequence = 0;
        changed.clear();
    }

    /** Makes the next report cover what this one did, which will never be in the log. */
    public void addLost(ConsumerProgress report) {
        baseSequence = Math.min(baseSequence, report.getBaseSequence());
        SequenceRanges lost = SequenceRanges.fromPairs(report.getChangedList());
        for (int i = 0; i < lost.ranges(); i++) {
            add(lost.first(i), lost.last(i));
        }
    }

    /**
     * Moves the changes into a report. Returns the sequences that it covers, whose pending messages the caller adds.
     *
     * @param report has the last sent sequence
     */
    public SequenceRanges moveTo(ConsumerProgress.Builder report) {
        report.setBaseSequence(baseSequence);
        changed.headMap(baseSequence, true)
                .forEach((first, last) -> report.addChanged(first).addChanged(Math.min(last, baseSequence) - first));
        changed.clear();
        baseSequence = report.getLastSent();
        return coveredBy(report);
    }

    /** The sequences whose pending state a valid report replaces. Adjacent ranges are merged. */
    public static SequenceRanges coveredBy(ConsumerProgressOrBuilder report) {
        List<Long> pairs = new ArrayList<>(report.getChangedList());
        if (report.getBaseSequence() < report.getLastSent()) {
            pairs.add(report.getBaseSequence() + 1);
            pairs.add(report.getLastSent() - report.getBaseSequence() - 1);
        }
        return SequenceRanges.fromPairs(pairs).merged();
    }
}
