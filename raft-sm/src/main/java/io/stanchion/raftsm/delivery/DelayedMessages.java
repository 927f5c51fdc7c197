package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import java.util.Collection;

/**
 * The pending messages of one subscription that have waited in the leader's queue, for example for object storage or for a slow reader. The next
 * leader would conclude from their age that they have arrived. So reports list them as unsent, until they have been out of the queue for
 * {@link PendingMessages#IN_FLIGHT_NANOS}. Owned by the leader's thread.
 */
public final class DelayedMessages {
    /** The time between two calls of {@link #sample} for a subscription. */
    public static final long SAMPLE_NANOS = 1_000_000_000L;

    /** A message that has waited this long is delayed. That leaves time for a sample and a report before it would count as arrived. */
    private static final long DELAY_NANOS = 2_000_000_000L;

    private final PushMember member;

    /** The deadline of a range is the time from which it counts as arrived. */
    private final PendingMessages messages = new PendingMessages();

    private DelayedMessages(PushMember member) {
        this.member = member;
    }

    /**
     * Records what waits in a subscription's queue.
     *
     * @return whether another sample is needed
     */
    public static boolean sample(Dispatchers dispatchers, long subscription, Collection<Delivery> queued) {
        PushMember member = dispatchers.member(subscription);
        if (member == null) {
            return false;
        }
        DelayedMessages delayed = member.delayed != null ? member.delayed : new DelayedMessages(member);
        long now = member.consumer.nowNanos();
        queued.forEach(delivery -> delayed.addIfOld(delivery, now, dispatchers.dirtyConsumers()));
        delayed.removeArrived(now, dispatchers.dirtyConsumers());
        member.delayed = delayed.messages.isEmpty() ? null : delayed;
        return member.delayed != null || !queued.isEmpty();
    }

    private void addIfOld(Delivery queued, long nowNanos, DirtyConsumers dirty) {
        long arrivedNanos = nowNanos + SAMPLE_NANOS + PendingMessages.IN_FLIGHT_NANOS;
        for (Range part : member.pending.within(queued.first(), queued.last())) {
            if (member.assignedNanos(part) <= nowNanos - DELAY_NANOS) {
                if (messages.remove(part.first(), part.last()) == 0) {
                    markChanged(part, dirty);
                }
                messages.add(new Range(part.first(), part.last(), arrivedNanos, 0, 0));
            }
        }
    }

    private void removeArrived(long nowNanos, DirtyConsumers dirty) {
        for (Range range : messages.ranges()) {
            if (range.deadlineNanos() <= nowNanos || !member.pending.hasAny(range.first(), range.last())) {
                messages.remove(range.first(), range.last());
                markChanged(range, dirty);
            }
        }
    }

    /** Puts the pending ranges that overlap this one into the next report. */
    private void markChanged(Range changed, DirtyConsumers dirty) {
        for (Range range = member.pending.atOrAfter(changed.first());
                range != null && range.first() <= changed.last();
                range = member.pending.atOrAfter(range.last() + 1)) {
            member.consumer.changes.onChanged(range.first(), range.last());
            dirty.add(member.consumer);
        }
    }

    /** A range that was sent in part counts as unsent, because a report must not have more ranges than the leader was charged for. */
    Range asReported(Range range) {
        return messages.hasAny(range.first(), range.last()) && !range.isExhausted() ? range.unsent() : range;
    }
}
