package io.stanchion.node.raft;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Whether a replica has caught up since its start: it has applied everything that was committed when it first heard of a leader. Before
 * that its state is outdated. Once caught up it stays so, although a follower may be a few entries behind under load. Thread-safe.
 */
final class CatchUpTracker {
    private static final long UNKNOWN = -1;
    private static final String NO_TARGET = "replica does not know yet how much there is to apply";

    private final AtomicLong target = new AtomicLong(UNKNOWN);
    private volatile boolean done;

    /**
     * Why the replica has not caught up yet, in a few words; empty if it has.
     *
     * <p>The commit index of a new leader is only a lower bound until it has committed an entry of its own term. After a restart of all nodes, it can
     * be far too low. So the replica must also have applied an entry of that term.
     *
     * @param leaderCommit index up to which the leader has committed, if this node has heard of it
     * @param isTermApplied whether the last applied entry is of the leader's term
     */
    String lacks(OptionalLong leaderCommit, long applied, boolean isTermApplied) {
        if (done) {
            return "";
        }
        if (leaderCommit.isEmpty()) {
            return NO_TARGET;
        }
        target.compareAndSet(UNKNOWN, leaderCommit.getAsLong());
        long missing = target.get() - applied;
        if (missing > 0) {
            return behindBy(missing);
        }
        done = isTermApplied;
        return isTermApplied ? "" : NO_TARGET;
    }

    static String behindBy(long entries) {
        return "replica is " + entries + (entries == 1 ? " entry" : " entries") + " behind";
    }

    boolean isDone() {
        return done;
    }
}
