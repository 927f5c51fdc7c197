package io.stanchion.raftsm.delivery.state;

/**
 * The reserved sequence of a consumer: how far the leader may deliver before its next report is in the log. The next
 * leader flags all messages up to that sequence as redelivered, unless it has better information. So the reservation is
 * as small as the consumer's rate allows: at first the credit of its members, and more once members have had to wait
 * for the log. JetStream reserves consumer sequences in the same way, but decides itself when to grow and to shrink.
 */
public final class DeliveryReservation {
    private static final long AHEAD_MIN = 4;
    private static final long AHEAD_MAX = 1L << 20;

    /** No message beyond this sequence is delivered. */
    private long last;

    /** How many messages to reserve beyond the last delivery, if that exceeds the members' credit. */
    private long ahead;

    private long sentAtLastReport;

    /** Whether a member had to wait since the last report, and between the last two. */
    private boolean isBlocked;

    private boolean wasBlocked;

    /** Whether the reservation was capped, so that a report in flight must not extend it. */
    private boolean isLimited;

    public DeliveryReservation(long last, long lastSent) {
        this.last = last;
        this.sentAtLastReport = lastSent;
    }

    /**
     * Returns the reserved sequence of a consumer that starts after {@code lastSent}.
     *
     * @param credit how many messages its members accept without an ack
     */
    public static long initial(long lastSent, long credit) {
        return lastSent + credit;
    }

    public long last() {
        return last;
    }

    /** Grows or shrinks by what has happened since the last report, and then {@link #reserve reserves}. */
    public long next(long lastSent, long credit) {
        if (isBlocked && wasBlocked) { // a single wait may be due to a new member
            grow(lastSent);
        } else {
            shrinkTo(4 * (lastSent - sentAtLastReport));
        }
        wasBlocked = isBlocked;
        isBlocked = false;
        return reserve(lastSent, credit);
    }

    /** Later reports reserve twice as many messages as before, or as were delivered since the last report. */
    public void grow(long lastSent) {
        ahead = Math.max(AHEAD_MIN, Math.min(AHEAD_MAX, 2 * Math.max(ahead, lastSent - sentAtLastReport)));
    }

    /** Later reports reserve at most this many messages, unless the credit is larger. */
    public void shrinkTo(long messages) {
        ahead = Math.min(ahead, messages);
    }

    /**
     * Returns the reserved sequence for the next report. A lower value applies at once, a higher value when the report
     * is in the log.
     *
     * @param lastSent all messages up to this sequence were delivered or trimmed
     */
    public long reserve(long lastSent, long credit) {
        sentAtLastReport = lastSent;
        isLimited = false;
        long next = lastSent + Math.max(credit, ahead);
        last = Math.min(last, next);
        return next;
    }

    /** Like {@link #reserve}, for no further message. */
    public long release(long lastSent) {
        ahead = 0;
        return reserve(lastSent, 0);
    }

    /**
     * Records that a member waits for the reservation. An earlier report in flight may unblock it before the next
     * report.
     */
    public void markBlocked() {
        isBlocked = true;
    }

    /** Whether the reservation is larger than an idle consumer needs. */
    public boolean isOverReserved() {
        return ahead > 0;
    }

    public void limitTo(long sequence) {
        last = Math.min(last, sequence);
        ahead = 0;
        isLimited = true;
    }

    /** Called when the log contains this reserved sequence. */
    public void extendTo(long reported) {
        if (!isLimited) {
            last = Math.max(last, reported);
        }
    }
}
