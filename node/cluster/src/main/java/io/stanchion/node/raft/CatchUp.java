package io.stanchion.node.raft;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Whether a replica has caught up since its start: it has applied everything that was committed when it first heard of a leader. Before
 * that its state is outdated. Once caught up it stays so, although a follower may be a few entries behind under load. Thread-safe.
 */
final class CatchUp {
    private static final long UNKNOWN = -1;

    private final AtomicLong target = new AtomicLong(UNKNOWN);
    private volatile boolean done;

    /**
     * Why the replica has not caught up yet, in a few words; empty if it has.
     *
     * @param leaderCommit index up to which the leader has committed, if this node has heard of it
     */
    String lacks(OptionalLong leaderCommit, long applied) {
        if (done) {
            return "";
        }
        if (leaderCommit.isEmpty()) {
            return "replica does not know yet how much there is to apply";
        }
        target.compareAndSet(UNKNOWN, leaderCommit.getAsLong());
        long missing = target.get() - applied;
        done = missing <= 0;
        return done ? "" : behindBy(missing);
    }

    static String behindBy(long entries) {
        return "replica is " + entries + (entries == 1 ? " entry" : " entries") + " behind";
    }

    boolean isDone() {
        return done;
    }
}
