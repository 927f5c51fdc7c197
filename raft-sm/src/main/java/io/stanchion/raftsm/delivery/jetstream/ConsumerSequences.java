package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.delivery.state.DeliveryReservation;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.Span;
import java.util.Map;
import java.util.TreeMap;

/**
 * The consumer sequences of one consumer: each delivery takes the next one. They are reserved in the log before they are used, so no leader
 * uses one again. Owned by the leader's thread.
 */
final class ConsumerSequences {
    private static final int PRUNED_SIZE_MIN = 4;

    private final DeliveryReservation reservation;

    /** The first deliveries of pending messages, by their first stream sequence. */
    private final TreeMap<Long, Run> firstDeliveries = new TreeMap<>();

    private int pruneAtSize = PRUNED_SIZE_MIN;
    private long last;

    /** The floor that an earlier leader has reported. It stands in for the first deliveries that this leader has not seen. */
    private long knownFloor;

    /** Messages that got consecutive consumer sequences, beginning with {@code first}. */
    private record Run(Span messages, long first) {}

    /**
     * A new leader continues after the reservation, and leaves one more sequence out. So an ordered consumer always sees a gap where messages
     * may be repeated.
     */
    ConsumerSequences(JetStreamProgress reported, boolean isCreated) {
        boolean isCertain = isCreated || reported.getReservedConsumerSeq() <= reported.getConsumerSeq();
        last = isCertain ? reported.getConsumerSeq() : reported.getReservedConsumerSeq() + 1;
        reservation = new DeliveryReservation(reported.getReservedConsumerSeq(), last);
        knownFloor = reported.getFloorConsumerSeq();
    }

    /** The last sequence that was used. */
    long last() {
        return last;
    }

    /** How many sequences may be used before the next report is in the log. */
    long available() {
        return reservation.last() - last;
    }

    DeliveryReservation reservation() {
        return reservation;
    }

    void use() {
        last++;
    }

    /** Records that these messages were delivered for the first time, with the consumer sequences from {@code first} on. */
    void onFirstDelivery(Span messages, long first, PendingMessages pending) {
        firstDeliveries.put(messages.first(), new Run(messages, first));
        Map.Entry<Long, Run> before = firstDeliveries.lowerEntry(messages.first());
        if (before != null
                && before.getValue().first + before.getValue().messages.size() == first) {
            join(before.getValue(), messages);
        }
        if (firstDeliveries.size() >= pruneAtSize) {
            firstDeliveries.values().removeIf(run -> !pending.hasAny(run.messages.first(), run.messages.last()));
            pruneAtSize = Math.max(PRUNED_SIZE_MIN, 2 * firstDeliveries.size());
        }
    }

    private void join(Run before, Span messages) {
        Span earlier = before.messages;
        boolean isContiguous = earlier.gaps() == 0 && messages.gaps() == 0 && earlier.last() + 1 == messages.first();
        if (isContiguous || Span.fitsBitmap(earlier.first(), messages.last())) {
            Span both = isContiguous ? Span.of(earlier.first(), messages.last()) : earlier.followedBy(messages);
            firstDeliveries.remove(messages.first());
            firstDeliveries.put(earlier.first(), new Run(both, before.first));
        }
    }

    /** The consumer sequence of the first delivery of a pending message; 0 if an earlier leader has delivered it. */
    long firstOf(long sequence) {
        Map.Entry<Long, Run> entry = firstDeliveries.floorEntry(sequence);
        if (entry == null || !entry.getValue().messages.contains(sequence)) {
            return 0;
        }
        Run run = entry.getValue();
        return run.first + run.messages.part(run.messages.first(), sequence).size() - 1;
    }

    /** The consumer sequence before the first delivery of the oldest pending message. */
    long floor(PendingMessages pending) {
        if (pending.isEmpty()) {
            firstDeliveries.clear();
            pruneAtSize = PRUNED_SIZE_MIN;
        }
        knownFloor = pending.isEmpty() ? last : Math.max(knownFloor, firstOf(pending.first()) - 1);
        return knownFloor;
    }
}
