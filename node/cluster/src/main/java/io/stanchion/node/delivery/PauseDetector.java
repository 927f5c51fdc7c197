package io.stanchion.node.delivery;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.TickProto;

/**
 * Decides whether this node may still deliver messages. A process that was paused wakes up as leader, although another node may have been
 * elected in the meantime and may have delivered the same messages. So after each pause this class proposes an empty entry to the log. An
 * answer proves that a majority still follows this leader.
 *
 * <p>The entry needs no term, although a new leader would accept it too. This node sends proposals to another leader only after Ratis has made it
 * step down. That closes the {@link LeaderTerm} first, and a closed term takes no replies and delivers nothing.
 *
 * <p>An answer is <i>late</i> if another pause has followed its question. It proves nothing about that pause. But a leader that stalls during
 * every commit would never deliver, so late answers count when it has kept its term through several pauses of about that length. If it was
 * replaced all the same, only the term in each delivery fences it.
 *
 * <p>A pause is seen as a jump of the monotonic clock, or of the wall clock if the whole machine was suspended. A wall clock that was set
 * forward looks the same and causes one unnecessary entry. Replies to publishers need no such check, because they always follow an entry.
 * Owned by the thread {@code leader-term}.
 */
final class PauseDetector {
    private static final CommandProto QUESTION =
            CommandProto.newBuilder().setTick(TickProto.getDefaultInstance()).build();

    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final int LATE_ANSWERS_MIN = 3;

    private final long pauseNanos;
    private final Proposer proposer;
    private final LeaderClocks clocks;
    private long awakeNanos;
    private long awakeMillis;
    private long standstills;
    private long answered;
    private long lastCommitted;
    private long lateAnswersInARow;
    private long lastPauseNanos;

    /** The longest pause since the last answer. */
    private long unprovenPauseNanos;

    private long retryNanos = DeadlineQueue.NONE;

    /** @param pauseNanos a longer gap between two calls counts as a pause; must be shorter than an election timeout */
    PauseDetector(long pauseNanos, Proposer proposer, LeaderClocks clocks) {
        this.pauseNanos = pauseNanos;
        this.proposer = proposer;
        this.clocks = clocks;
        this.awakeNanos = clocks.monotonicNanos();
        this.awakeMillis = clocks.wallMillis();
    }

    /** To be called before each message, and often enough when there is none. */
    boolean isCertain() {
        detectPause();
        if (awakeNanos >= retryNanos) {
            ask();
        }
        return answered == standstills;
    }

    private void detectPause() {
        long now = clocks.monotonicNanos();
        long millis = clocks.wallMillis();
        long gapNanos = Math.max(now - awakeNanos, (millis - awakeMillis) * NANOS_PER_MILLI);
        awakeNanos = now;
        awakeMillis = millis;
        if (gapNanos > pauseNanos) {
            lastPauseNanos = gapNanos;
            unprovenPauseNanos = Math.max(unprovenPauseNanos, gapNanos);
            standstills++;
            ask();
        }
    }

    /** When to repeat an unanswered probe; {@link DeadlineQueue#NONE} if no probe is in flight. */
    long next() {
        return retryNanos;
    }

    private void ask() {
        long question = standstills;
        retryNanos = awakeNanos + Proposer.RETRY_NANOS;
        long afterPauseNanos = lastPauseNanos;
        proposer.propose(
                QUESTION,
                reply -> onReply(question, afterPauseNanos, reply.getRefusal().getCode()));
    }

    private void onReply(long question, long afterPauseNanos, Refusal.Code refusal) {
        boolean isCommitted = refusal == Refusal.Code.NONE || refusal == Refusal.Code.MARKED_BY_OPERATOR;
        if (!isCommitted || question <= lastCommitted) {
            return;
        }
        lastCommitted = question;
        detectPause();
        boolean isLate = question < standstills;
        lateAnswersInARow = isLate && unprovenPauseNanos <= 2 * afterPauseNanos ? lateAnswersInARow + 1 : 0;
        unprovenPauseNanos = 0;
        if (!isLate || lateAnswersInARow >= LATE_ANSWERS_MIN) {
            answered = standstills;
            retryNanos = DeadlineQueue.NONE;
        }
    }
}
