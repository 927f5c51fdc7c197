package io.stanchion.raftsm.delivery.state;

import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.ConsumerProgressOrBuilder;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequences of one consumer whose pending state has changed since its last report. The next report covers only these, and the messages
 * that were delivered for the first time since. Owned by the leader's thread.
 *
 * <p>A change always names a whole range, and ranges do not overlap. So each pending range is either wholly in a report or not at all.
 *
 * <p>With {@link #limitReports limited reports}, many changes take several reports. These pass over the sequences in ascending order, and then
 * begin again. Meanwhile, the log has an earlier state of the other messages, so it never takes a pending message for acknowledged.
 */
public final class UnreportedChanges implements PendingMessages.Listener {
    /** A limited report ends after about this many changed ranges. */
    private static final int REPORT_RANGES = 16_384;

    /** An interval counts as this many further ranges, because apply may have to rewrite a page for it. */
    private static final int INTERVAL_RANGES = 4;

    private static final int RECENT_MAX = 2_048;

    private final PendingMessages changed = new PendingMessages();

    /** Changes in random order would decode a page of {@link #changed} each. So they wait here, and are added in sequence order. */
    private List<SequenceSpan> recent = List.of();

    /** All later messages count as changed. So the first report of a term covers everything, unless reports are limited. */
    private long baseSequence;

    /** Where the next report continues; 0 if it begins a pass. */
    private long resumeAt;

    /** Null unless reports are limited. */
    private @Nullable Listed listed;

    /** What a report lists for the sequences that it covers. */
    private record Listed(PendingMessages pending, PendingMessages acknowledged) {}

    /**
     * For a consumer with one member, before its first change.
     *
     * @param lastSent the position in the log, which has the same pending messages
     */
    public void limitReports(long lastSent, PendingMessages pending, PendingMessages acknowledged) {
        baseSequence = lastSent;
        listed = new Listed(pending, acknowledged);
    }

    @Override
    public void onChanged(long first, long last) {
        if (first > baseSequence) {
            return;
        }
        SequenceSpan previous = recent.isEmpty() ? null : recent.get(recent.size() - 1);
        if (previous == null || previous.first() > first || previous.last() < last) {
            if (recent.size() > Math.min(RECENT_MAX, changed.rangeCount())) {
                addRecent();
            }
            recent = recent.isEmpty() ? new ArrayList<>() : recent;
            recent.add(SequenceSpan.of(first, last));
        }
    }

    private void addRecent() {
        if (recent.isEmpty()) {
            return;
        }
        recent.sort(Comparator.comparingLong(SequenceSpan::first));
        for (SequenceSpan span : recent) {
            Range known = changed.atOrAfter(span.first());
            if (known == null || known.first() > span.first() || known.last() < span.last()) {
                changed.remove(span.first(), span.last());
                changed.add(new Range(span.first(), span.last(), 0, 0, 0));
            }
        }
        recent = List.of();
    }

    /** An ack includes messages that were not pending. It counts against the limit of a report too. */
    public void onAcknowledged(long first, long last) {
        if (listed != null) {
            onChanged(startOfRangeAt(first), endOfRangeAt(last));
        }
    }

    /** Makes the next report cover all messages. */
    public void addAll() {
        baseSequence = 0;
    }

    /** Makes later reports cover what this one did, which will never be in the log. */
    public void addLost(ConsumerProgress report) {
        baseSequence = Math.min(baseSequence, report.getBaseSequence());
        resumeAt = 0;
        SequenceRanges lost = SequenceRanges.fromPairs(report.getChangedList());
        for (int i = 0; i < lost.ranges(); i++) {
            onChanged(lost.first(i), lost.last(i));
        }
    }

    /**
     * Moves the changes into a report. Returns the sequences that it covers, whose pending messages the caller adds.
     *
     * @param report has the last sent sequence
     */
    public SequenceRanges moveTo(ConsumerProgress.Builder report) {
        addRecent();
        long base = startOfRangeAt(baseSequence + 1) - 1;
        report.setBaseSequence(base);
        changed.remove(base + 1, Long.MAX_VALUE);
        long from = resumeAt == 0 ? 0 : startOfRangeAt(resumeAt);
        long next = from;
        int left = REPORT_RANGES;
        Range interval = changed.atOrAfter(next);
        for (; interval != null && left > 0; interval = changed.atOrAfter(next)) {
            long first = Math.max(next, interval.first());
            long last = interval.last();
            if (listed != null && last - first >= INTERVAL_RANGES) {
                List<Range> pending = listed.pending.within(first, last, left);
                last = pending.size() < left ? last : pending.get(left - 1).last();
                List<Range> acknowledged = listed.acknowledged.within(first, last, left);
                last = acknowledged.size() < left
                        ? last
                        : endOfRangeAt(acknowledged.get(left - 1).last());
                left -= pending.size() + acknowledged.size();
            }
            left -= listed == null ? 0 : INTERVAL_RANGES;
            report.addChanged(first).addChanged(last - first);
            next = last + 1;
        }
        if (next > from) {
            changed.remove(from, next - 1);
        }
        resumeAt = interval == null ? 0 : next;
        baseSequence = report.getLastSent();
        return coveredBy(report);
    }

    /** The beginning of the pending range around this sequence; the sequence itself if there is none, or if reports are not limited. */
    private long startOfRangeAt(long sequence) {
        Range range = listed == null ? null : listed.pending.atOrAfter(sequence);
        return range == null ? sequence : Math.min(sequence, range.first());
    }

    private long endOfRangeAt(long sequence) {
        Range range = listed == null ? null : listed.pending.atOrBefore(sequence);
        return range == null ? sequence : Math.max(sequence, range.last());
    }

    /** Right after {@link #moveTo}: whether the report had no room for some changes. */
    public boolean hasBacklog() {
        return !changed.isEmpty();
    }

    /** Whether the last report has ended a pass. Then all changes from before the first report of that pass are reported. */
    public boolean isPassComplete() {
        return resumeAt == 0;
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
