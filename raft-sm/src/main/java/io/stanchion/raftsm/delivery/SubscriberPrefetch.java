package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.Delivery.Prefetch;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import org.jspecify.annotations.Nullable;

/**
 * What the leader knows about the {@link PrefetchBuffer} of a plain subscription. The buffer holds the messages after the
 * consumer's position, so the position moves only when they are delivered.
 */
final class SubscriberPrefetch {
    private final Dispatcher consumer;
    private final DeliverySink sink;

    /** Messages up to here may be in the buffer. */
    private long prefetchedUntil;

    /** The last sequence that may have been delivered from a buffer that has ended. */
    private long maybeDeliveredUntil;

    SubscriberPrefetch(Dispatcher consumer, DeliverySink sink) {
        this.consumer = consumer;
        this.sink = sink;
    }

    /** Returns what may be prefetched with this delivery; null for a large window, or if it needs the redelivered flag. */
    @Nullable
    Prefetch with(PushMember member, PendingMessages.Range delivered) {
        int window = member.state.maxInFlight();
        if (window > PrefetchBuffer.WINDOW_MAX || delivered.redeliveries() > 0) {
            return null;
        }
        // Each prefetched message may become a range of its own.
        int ahead = consumer.rangeLimits.available() >= window ? PrefetchBuffer.MESSAGES_MAX : 0;
        long until = Math.min(consumer.lastSent() + ahead, consumer.lastDeliverable());
        prefetchedUntil = Math.max(prefetchedUntil, until);
        return new Prefetch(member.state.ackInbox(), window, Math.max(delivered.last(), until));
    }

    /** Records that the buffer has delivered new messages up to this sequence. */
    void onDelivered(PushMember member, long sequence) {
        long first = consumer.nextNew();
        long last = Math.min(sequence, prefetchedUntil);
        if (member.isStarted() && first <= last) {
            consumer.advance(last);
            member.deliver(consumer.deliveredNow(member, first, last, 0));
        }
    }

    /**
     * Ends the buffer. Only the member's node knows how much of it was delivered. Until that node reports, all prefetched
     * messages are flagged as redelivered.
     */
    void abandon(PushMember member) {
        maybeDeliveredUntil = Math.max(maybeDeliveredUntil, sink.endPrefetch(member.id()));
        prefetchedUntil = 0;
    }

    /** Called when the member's node reports the last delivered sequence. */
    void onEnded(long last) {
        maybeDeliveredUntil = Math.min(maybeDeliveredUntil, last);
    }

    long prefetchedUntil() {
        return prefetchedUntil;
    }

    long maybeDeliveredUntil() {
        return maybeDeliveredUntil;
    }
}
