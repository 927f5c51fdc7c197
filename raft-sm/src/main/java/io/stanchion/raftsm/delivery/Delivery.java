package io.stanchion.raftsm.delivery;

import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import org.jspecify.annotations.Nullable;

/**
 * Messages {@code first..last} of a channel for the inbox of a subscription. Some of them may have been trimmed.
 *
 * @param gaps acknowledged messages that a redelivery leaves out, as in {@link SequenceSpan}; 0 if there is a prefetch buffer
 * @param redeliveryCount 0 on the first delivery; otherwise the redelivered flag is set and this is its count
 * @param prefetch null if these messages must not go through a {@link PrefetchBuffer}
 * @param recipient null if the subscriber did not have to log in
 * @param letter the dead letter from which the only message is read; null for messages of the channel
 */
public record Delivery(
        long subscription,
        String inbox,
        long channelId,
        String channel,
        long first,
        long last,
        long gaps,
        int redeliveryCount,
        @Nullable Prefetch prefetch,
        @Nullable AuthorizedRecipient recipient,
        @Nullable LetterReference letter) {

    /**
     * The limits of the subscriber's {@link PrefetchBuffer}.
     *
     * @param ackInbox on which the subscriber acknowledges
     * @param window the subscriber's max in flight
     * @param until the last sequence that may be prefetched together with this delivery
     */
    public record Prefetch(String ackInbox, int window, long until) {}

    /** The sequences to deliver. */
    public SequenceSpan span() {
        return new SequenceSpan(first, last, gaps);
    }

    /** The same delivery, of other messages. */
    public Delivery of(SequenceSpan span) {
        return new Delivery(
                subscription,
                inbox,
                channelId,
                channel,
                span.first(),
                span.last(),
                span.gaps(),
                redeliveryCount,
                prefetch,
                recipient,
                letter);
    }

    /** The messages up to this sequence. There must be at least one. */
    public Delivery until(long sequence) {
        return of(span().part(first, sequence));
    }

    /** The messages from this sequence on. There must be at least one. */
    public Delivery from(long sequence) {
        return of(span().part(sequence, last));
    }

    public String account() {
        return QualifiedName.of(channel).account();
    }
}
