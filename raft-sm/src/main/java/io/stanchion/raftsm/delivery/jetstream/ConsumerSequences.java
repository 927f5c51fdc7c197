package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.delivery.state.DeliveryReservation;

/**
 * The consumer sequences of one consumer: each delivery takes the next one. They are reserved in the log before they are used, so no leader
 * uses one again. Owned by the leader's thread.
 *
 * <p>Suppose that the log says: used up to 40, reserved up to 56. A new leader cannot know whether 41 to 56 were used, so it skips them. It also
 * skips 57, so that an ordered consumer sees a gap even if it has received 56, and notices that messages may be repeated. The first delivery
 * gets 58, as soon as a report has reserved it.
 *
 * <p>Invariant: a sequence is used only while it is reserved, and {@link #last} never decreases.
 */
final class ConsumerSequences {
    private final DeliveryReservation reservation;
    private long last;

    /** @param isCreated whether the consumer was created under this leader, so that no other leader has used its reservation */
    ConsumerSequences(JetStreamProgress reported, boolean isCreated) {
        boolean isCertain = isCreated || reported.getReservedConsumerSeq() <= reported.getConsumerSeq();
        last = isCertain ? reported.getConsumerSeq() : reported.getReservedConsumerSeq() + 1;
        reservation = new DeliveryReservation(reported.getReservedConsumerSeq(), last);
    }

    /** The last sequence that was used. */
    long last() {
        return last;
    }

    /** How many sequences may be used before the next report is in the log. Negative while a new leader is beyond the old reservation. */
    long available() {
        return reservation.last() - last;
    }

    DeliveryReservation reservation() {
        return reservation;
    }

    void use() {
        assert available() > 0 : "consumer sequence " + (last + 1) + " is not reserved";
        last++;
    }
}
