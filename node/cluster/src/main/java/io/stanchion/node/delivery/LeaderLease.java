package io.stanchion.node.delivery;

import java.util.function.BooleanSupplier;

/**
 * Decides whether another leader may have been elected without this one knowing. A leader delivers from memory, so the log does not stop an
 * old leader that has lost contact with the others. It stops by itself when it has not heard from a majority for a while; that is shorter
 * than an election takes. Owned by the thread {@code leader-term}.
 */
final class LeaderLease {
    /** Polls per minimum election timeout. */
    private static final int POLLS_PER_ELECTION = 8;

    private final BooleanSupplier isHeard;
    private final LeaderClocks clocks;
    private final long pollNanos;
    private long nextPoll;
    private boolean isValid;

    /** @param isHeard whether a majority has answered within three quarters of the shortest election timeout */
    LeaderLease(BooleanSupplier isHeard, long electionNanosMin, LeaderClocks clocks) {
        this.isHeard = isHeard;
        this.clocks = clocks;
        this.pollNanos = electionNanosMin / POLLS_PER_ELECTION;
        this.nextPoll = clocks.monotonicNanos();
    }

    /** To be called before each message. Queries Ratis only periodically, because the query is expensive. */
    boolean isValid() {
        long now = clocks.monotonicNanos();
        if (now - nextPoll >= 0) {
            isValid = isHeard.getAsBoolean();
            nextPoll = now + pollNanos;
        }
        return isValid;
    }

    /** When an expired lease may be valid again; {@link DeadlineQueue#NONE} if it is valid. */
    long next() {
        return isValid ? DeadlineQueue.NONE : nextPoll;
    }
}
