package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.raftsm.delivery.state.DeliveryReservation;
import io.stanchion.raftsm.delivery.state.UnreportedChanges;

/**
 * The consumer sequences of one consumer: each delivery takes the next one. They are reserved in the log before they are used, so no leader
 * uses one again. Owned by the leader's thread.
 *
 * <p>Suppose that the log says: used up to 40, reserved up to 56. A new leader cannot know whether 41 to 56 were used, so it skips them. It also
 * skips 57, so that an ordered consumer sees a gap even if it has received 56, and notices that messages may be repeated. The first delivery
 * gets 58, as soon as a report has reserved it.
 *
 * <p>A worker that fetches one message at a time has no demand between its fetches, and each of its acks may cause a report. So a single report
 * says nothing about the rate, and the reservation adapts by time.
 *
 * <p>Invariant: a sequence is used only while it is reserved, and {@link #last} never decreases.
 */
final class ConsumerSequences {
    /** A second wait within this time doubles the reservation. After such a period without a wait, it shrinks to what the period has used. */
    private static final long PERIOD_NANOS = 500_000_000L;

    /** A report lists all pending messages that are new since the last one, so this bounds its size. */
    private static final long RESERVED_MAX = 1 << 16;

    private final DeliveryReservation reservation;
    private long last;

    /** The log has all deliveries up to this sequence. */
    private long reportedUntil;

    /** The same, once the present pass of partial reports is in the log. */
    private long passUntil;

    private boolean isBlocked;
    private long growsUntilNanos;
    private long periodEndNanos;
    private long lastBeforePeriod;

    /** @param isCreated whether the consumer was created under this leader, so that no other leader has used its reservation */
    ConsumerSequences(JetStreamProgress reported, boolean isCreated) {
        boolean isCertain = isCreated || reported.getReservedConsumerSeq() <= reported.getConsumerSeq();
        last = isCertain ? reported.getConsumerSeq() : reported.getReservedConsumerSeq() + 1;
        reservation = new DeliveryReservation(reported.getReservedConsumerSeq(), last);
        reportedUntil = fullyReportedBy(reported);
        passUntil = reportedUntil;
    }

    /** With this report, the log has all deliveries up to the returned sequence. */
    static long fullyReportedBy(JetStreamProgress report) {
        return report.getConsumerSeq() - report.getPartlyReported();
    }

    /** Call once for each report, after it has taken its changes. Returns how many of the latest deliveries the log may still lack. */
    long onReport(UnreportedChanges changes) {
        if (!changes.isPassComplete()) {
            return last - reportedUntil;
        }
        long until = changes.hasBacklog() ? passUntil : last;
        passUntil = last;
        return last - until;
    }

    void onReported(JetStreamProgress report) {
        reportedUntil = fullyReportedBy(report);
    }

    /** The last sequence that was used. */
    long last() {
        return last;
    }

    /** How many sequences may be used before the next report is in the log. Negative while a new leader is beyond the old reservation. */
    long available() {
        return reservation.last() - last;
    }

    /** A client waits for a message, and no sequence is available. All calls until sequences are available again count as one wait. */
    void onBlocked(long nowNanos) {
        if (!isBlocked && nowNanos < growsUntilNanos) {
            reservation.grow(last);
            reservation.shrinkTo(RESERVED_MAX);
        }
        isBlocked = true;
    }

    /** Returns the reserved sequence for the next report, which covers at least the demand. */
    long reserve(long demand, long nowNanos) {
        if (!isBlocked && nowNanos >= periodEndNanos) {
            reservation.shrinkTo(last - lastBeforePeriod);
            beginPeriod(nowNanos);
        }
        return reservation.reserve(last, demand);
    }

    /** Like {@link #reserve}, for no further delivery. */
    long release() {
        return reservation.release(last);
    }

    /** The log has this reserved sequence. The period begins at the end of a wait, so that the reservation also grows if commits are slow. */
    void onReserved(long reserved, long nowNanos) {
        reservation.extendTo(reserved);
        if (isBlocked && available() > 0) {
            isBlocked = false;
            beginPeriod(nowNanos);
            growsUntilNanos = periodEndNanos;
        }
    }

    private void beginPeriod(long nowNanos) {
        periodEndNanos = nowNanos + PERIOD_NANOS;
        lastBeforePeriod = last;
    }

    boolean isOverReserved() {
        return reservation.isOverReserved();
    }

    void use() {
        assert available() > 0 : "consumer sequence " + (last + 1) + " is not reserved";
        last++;
    }
}
