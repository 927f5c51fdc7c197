package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.Collections;
import java.util.List;

/**
 * What is certain about a durable of a running server: it has acknowledged every message up to {@code sequence}.
 *
 * <p>The monitoring endpoint shows how many messages are pending, but not which. "Last sent minus pending" would be wrong, because a client may
 * acknowledge thousands of messages after one that it cannot handle. So the floor only rises at a moment when nothing is pending.
 */
record AckFloor(SourceDurable durable, long sequence) {
    static AckFloor of(SourceDurable durable) {
        return new AckFloor(durable, durable.pending() == 0 ? durable.lastSent() : 0);
    }

    /**
     * The floor after a later observation of the durable. The earlier floor only counts if one of the subscriptions is still the same:
     * otherwise the durable may have been deleted and created again at an earlier position.
     */
    AckFloor after(SourceDurable later) {
        boolean isSame = !Collections.disjoint(durable.ackInboxes(), later.ackInboxes());
        return later.pending() > 0 && isSame ? new AckFloor(later, Math.min(sequence, later.lastSent())) : of(later);
    }

    /** The first message that the durable gets again, in a channel that begins at {@code first}. */
    long resumesAt(long first) {
        return Math.max(sequence + 1, first);
    }

    /** How many messages were sent to the durable already, and will be sent again. */
    long repeated(long first) {
        return Math.max(0, durable.lastSent() - resumesAt(first) + 1);
    }

    /**
     * Whether the repeated messages become pending ones, which have the redelivered flag. A durable gets all its pending messages at once when it
     * resumes, so a longer range is delivered as new messages, within max in flight.
     */
    boolean isFlagged(long first) {
        return repeated(first) <= Math.max(durable.maxInFlight(), durable.pending());
    }

    /** The position in a channel that has the messages from {@code first} to {@code last}. */
    StoredDurable position(long first, long last) {
        long from = resumesAt(first);
        long lastSent = Math.min(last, isFlagged(first) ? durable.lastSent() : from - 1);
        return new StoredDurable(
                durable.name().clientId(),
                durable.name().durableName(),
                durable.name().queueGroup(),
                lastSent,
                from <= lastSent ? SequenceRanges.of(from, lastSent) : SequenceRanges.fromPairs(List.of()),
                durable.maxInFlight(),
                durable.ackWaitSecs());
    }
}
