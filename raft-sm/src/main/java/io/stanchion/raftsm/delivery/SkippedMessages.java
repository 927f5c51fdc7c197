package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;

/** Tells the {@link Dispatchers} about sequences that subscribers never get, and so never acknowledge. Owned by the leader's thread, as they are. */
public final class SkippedMessages {
    private final Dispatchers dispatchers;

    public SkippedMessages(Dispatchers dispatchers) {
        this.dispatchers = dispatchers;
    }

    /** @param deleted all single messages that this channel has deleted */
    public void onDeleted(long channelId, SequenceRanges deleted) {
        dispatchers.onMessagesDeleted(channelId, deleted);
    }

    /**
     * Settles the part of a delivery to a view that has other subjects, or is not stored.
     *
     * @param nextMatch no message of the view is between the delivery and this sequence
     */
    public void onLookedUp(long consumerId, Delivery delivery, SequenceRanges skipped, long nextMatch) {
        Dispatcher consumer = dispatchers.consumersOf(0).get(consumerId);
        if (consumer == null) {
            return;
        }
        SequenceRanges dropped = consumer.letters.excludeFrom(skipped);
        consumer.members().forEach(member -> member.pending.settle(dropped, consumer.rangeLimits::maySplit));
        consumer.members().stream()
                .filter(member -> member.id() == delivery.subscription() && member.isStarted())
                .forEach(member -> markSent(member, delivery, skipped));
        if (consumer.lastSent() >= delivery.last()) {
            consumer.advance(Math.max(consumer.lastSent(), nextMatch - 1));
        }
        dispatchers.dirtyConsumers().add(consumer);
        dispatchers.deliverNew(consumer);
    }

    /** Without memory, a skipped sequence stays in its range. That range must not count as sent, because it could end as dead letters. */
    private static void markSent(Member member, Delivery delivery, SequenceRanges skipped) {
        for (int i = 0; i < skipped.ranges(); i++) {
            if (member.pending.hasAny(skipped.first(i), skipped.last(i))) {
                return;
            }
        }
        for (PendingMessages.Range range : member.pending.within(delivery.first(), delivery.last())) {
            if (range.term() == 0 && range.redeliveries() == delivery.redeliveryCount()) {
                member.pending.remove(range.first(), range.last());
                member.pending.add(range.sent(member.consumer.term));
            }
        }
    }
}
