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
 * <p>A pause is seen as a jump of the monotonic clock, or of the wall clock if the whole machine was suspended. A wall clock that was set
 * forward looks the same and causes one unnecessary entry. Replies to publishers need no such check, because they always follow an entry.
 * Owned by the thread {@code leader-term}.
 */
final class PauseDetector {
    private static final CommandProto QUESTION =
            CommandProto.newBuilder().setTick(TickProto.getDefaultInstance()).build();

    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final long pauseNanos;
    private final Proposer proposer;
    private final LeaderClocks clocks;
    private long awakeNanos;
    private long awakeMillis;
    private long standstills;
    private long answered;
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
        long now = clocks.monotonicNanos();
        long millis = clocks.wallMillis();
        boolean stoodStill = now - awakeNanos > pauseNanos || (millis - awakeMillis) * NANOS_PER_MILLI > pauseNanos;
        awakeNanos = now;
        awakeMillis = millis;
        if (stoodStill) {
            standstills++;
        }
        if (stoodStill || now >= retryNanos) {
            ask(now);
        }
        return answered == standstills;
    }

    /** When to repeat an unanswered probe; {@link DeadlineQueue#NONE} if no probe is in flight. */
    long next() {
        return retryNanos;
    }

    private void ask(long now) {
        long question = standstills;
        retryNanos = now + Proposer.RETRY_NANOS;
        proposer.propose(QUESTION, reply -> onReply(question, reply.getRefusal().getCode()));
    }

    private void onReply(long question, Refusal.Code refusal) {
        boolean isCommitted = refusal == Refusal.Code.NONE || refusal == Refusal.Code.MARKED_BY_OPERATOR;
        if (question == standstills && isCommitted) {
            answered = question;
            retryNanos = DeadlineQueue.NONE;
        }
    }
}
