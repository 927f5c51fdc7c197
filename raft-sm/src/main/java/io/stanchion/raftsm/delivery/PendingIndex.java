package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.UnreportedChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Follows the pending messages of one member on the leader. It orders them by deadline and by redeliveries, so that timers and monitoring
 * need not read all of them, and passes each change on to the consumer's charge and its next report. Owned by the leader's thread.
 */
public final class PendingIndex implements PendingMessages.Listener {
    private static final Comparator<Range> BY_DEADLINE =
            Comparator.comparingLong(Range::deadlineNanos).thenComparingLong(Range::first);

    private static final Comparator<Range> MOST_REDELIVERED_FIRST =
            Comparator.comparingInt(Range::redeliveries).reversed().thenComparingLong(Range::first);

    private final PendingCharge charge;
    private final UnreportedChanges changes;
    private final NavigableSet<Range> byDeadline = new TreeSet<>(BY_DEADLINE);
    private final NavigableSet<Range> redelivered = new TreeSet<>(MOST_REDELIVERED_FIRST);
    private long redeliveredMessages;
    private PendingMessages.@Nullable Listener observer;

    public PendingIndex(PendingCharge charge, UnreportedChanges changes) {
        this.charge = charge;
        this.changes = changes;
    }

    /** Passes all further changes on. */
    public void observe(PendingMessages.Listener listener) {
        observer = listener;
    }

    @Override
    public void onAdded(Range range) {
        charge.addRanges(1);
        changes.add(range.first(), range.last());
        byDeadline.add(range);
        if (observer != null) {
            observer.onAdded(range);
        }
        if (range.redeliveries() > 0) {
            redelivered.add(range);
            redeliveredMessages += range.size();
        }
    }

    @Override
    public void onRemoved(Range range) {
        charge.addRanges(-1);
        changes.add(range.first(), range.last());
        byDeadline.remove(range);
        if (observer != null) {
            observer.onRemoved(range);
        }
        if (range.redeliveries() > 0) {
            redelivered.remove(range);
            redeliveredMessages -= range.size();
        }
    }

    /** A copy of the ranges whose deadline is {@code timeNanos} or earlier, the earliest first. */
    public List<Range> due(long timeNanos, int rangesMax) {
        List<Range> due = new ArrayList<>();
        for (Range range : byDeadline) {
            if (range.deadlineNanos() > timeNanos || due.size() == rangesMax) {
                break;
            }
            due.add(range);
        }
        return due;
    }

    /** {@code Long.MAX_VALUE} if nothing is pending. */
    public long earliestDeadline() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadlineNanos();
    }

    /** The first exhausted range that begins after this sequence; null if there is none. */
    public @Nullable Range exhaustedAfter(long sequence) {
        return byDeadline.higher(position(PendingMessages.EXHAUSTED, sequence));
    }

    /** The range with the earliest deadline after this time, and the lowest sequence among those; null if there is none. */
    public @Nullable Range firstDueAfter(long timeNanos) {
        return byDeadline.higher(position(timeNanos, Long.MAX_VALUE));
    }

    /** A search key for {@link #byDeadline}. */
    private static Range position(long deadlineNanos, long sequence) {
        return new Range(sequence, sequence, deadlineNanos, 0, 0);
    }

    /** How many pending messages were delivered more than once. */
    public long redeliveredMessages() {
        return redeliveredMessages;
    }

    /** The first of the ranges that were redelivered most often; null if none was redelivered. */
    public @Nullable Range mostRedelivered() {
        return redelivered.isEmpty() ? null : redelivered.first();
    }
}
