package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.PendingMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Counts the failed deliveries of a consumer's messages: those that were sent, and ended without an ack. A message that
 * still waited for its client to connect, or for buffer space on the connection, was not sent. A range in which an ack
 * was ignored for lack of memory does not count either.
 *
 * <p>A delivery counts when it ends, for the leader that sent it. If that leader is gone by then, it is unknown whether
 * the message was sent, and the delivery does not count. So a message may be delivered once more per leader change.
 *
 * <p>A delivery also ends when the client's connection breaks: the client may have crashed because of the message. So a
 * connection that breaks again and again exhausts the delivery limit before the first ack deadline.
 */
final class FailedDeliveryCounter {
    private final long term;
    private final DeliverySink sink;
    private final IntSupplier limit;
    private int max;

    /** @param limit how many failed deliveries are allowed; 0 for any number. Nothing is counted then */
    FailedDeliveryCounter(long term, DeliverySink sink, IntSupplier limit) {
        this.term = term;
        this.sink = sink;
        this.limit = limit;
        this.max = limit.getAsInt();
    }

    void onLimitChanged() {
        max = limit.getAsInt();
    }

    /** Counts the last delivery of these messages, which has ended. */
    List<PendingMessages.Range> countEnded(Member holder, List<PendingMessages.Range> ranges) {
        if (max == 0) {
            return ranges;
        }
        List<PendingMessages.Range> counted = new ArrayList<>();
        for (PendingMessages.Range range : ranges) {
            if (range.term() == term && !range.isExhausted() && !range.hasIgnoredAck()) {
                count(holder.id(), range, counted);
            } else {
                counted.add(range);
            }
        }
        return counted;
    }

    /**
     * Counts the deliveries to a member whose client has left. When the next client arrives, it is no longer known what
     * was sent.
     */
    void countInterrupted(Member member) {
        for (PendingMessages.Range range : countEnded(member, member.pending.takeAll())) {
            member.pending.add(range.isExhausted() ? range : range.unsent());
        }
    }

    private void count(long subscription, PendingMessages.Range range, List<PendingMessages.Range> counted) {
        for (long first = range.first(); first <= range.last(); ) {
            boolean isUnsent = sink.isUnsent(subscription, first);
            long last = Math.min(range.last(), sink.lastWithSameSendState(subscription, first));
            while (last < range.last() && sink.isUnsent(subscription, range.after(last)) == isUnsent) {
                last = Math.min(range.last(), sink.lastWithSameSendState(subscription, range.after(last)));
            }
            PendingMessages.Range part = range.part(first, last);
            counted.add(isUnsent ? part : part.failed());
            first = range.after(last);
        }
    }

    /** Whether these messages have reached the delivery limit. */
    boolean areExhausted(PendingMessages.Range range) {
        return max > 0 && range.failures() >= max;
    }
}
