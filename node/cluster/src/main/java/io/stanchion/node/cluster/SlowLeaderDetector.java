package io.stanchion.node.cluster;

import io.stanchion.node.cluster.TransfereeSelector.Candidate;
import io.stanchion.node.peer.NodeStats;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a leader is so slow that a follower should lead instead. Two durations count: an fsync of the Raft log, and the application
 * of an entry. The leader is slow if one of them is above a minimum, and {@value #SLOWDOWN_FACTOR} times as long as a follower's, for several
 * seconds. So a leader keeps its role if all nodes share a slow disk.
 *
 * <p>If the leader's disk hangs, the followers get nothing to write and have no duration to report; such a follower counts as fast. Owned
 * by one thread, which calls {@link #poll} once a second.
 */
final class SlowLeaderDetector {
    /** Shorter durations never count as slow. */
    static final long SYNC_MICROS_MIN = 40_000;

    static final long APPLY_MICROS_MIN = 20_000;

    /** How many times longer than a follower's the leader's duration must be. */
    static final long SLOWDOWN_FACTOR = 5;

    /** How many consecutive polls must find the leader slow. Each value is already a mean over several seconds. */
    static final int POLLS_MIN = 4;

    /** Minimum time between two transfers, so that leadership does not flap. */
    static final long TRANSFER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(60);

    private int slowPolls;
    private boolean hasTransferred;
    private long transferredNanos;

    /**
     * @param transferee node ID of the next leader
     * @param reason why, in words, for the log
     */
    record Decision(String transferee, String reason) {}

    /**
     * Compares this leader with its followers. A returned decision counts as carried out: the next one comes a minute later at the
     * earliest.
     *
     * @param electionBackoff multiplies the polls that a decision needs: if all nodes are overloaded, each is the slowest for a while
     */
    Optional<Decision> poll(long nowNanos, NodeStats own, List<Candidate> followers, int electionBackoff) {
        List<Candidate> faster = followers.stream()
                .filter(follower -> follower.isEligible() && !follower.stats().lagging())
                .filter(follower -> !reason(own, follower).isEmpty())
                .toList();
        Optional<Candidate> target = TransfereeSelector.choose(faster)
                .flatMap(id -> faster.stream()
                        .filter(follower -> follower.nodeId().equals(id))
                        .findFirst());
        if (target.isEmpty() || !isCaughtUp(target.get(), followers)) {
            slowPolls = 0;
            return Optional.empty();
        }
        slowPolls++;
        boolean isTooSoon = hasTransferred && nowNanos - transferredNanos < TRANSFER_INTERVAL_NANOS;
        if (slowPolls < POLLS_MIN * electionBackoff || isTooSoon) {
            return Optional.empty();
        }
        hasTransferred = true;
        transferredNanos = nowNanos;
        slowPolls = 0;
        return target.map(next -> new Decision(next.nodeId(), reason(own, next)));
    }

    /** Forgets earlier polls, because this node does not lead any more. */
    void reset() {
        slowPolls = 0;
    }

    private static boolean isCaughtUp(Candidate target, List<Candidate> followers) {
        return TransfereeSelector.longestLog(followers) - target.matchIndex() <= TransfereeSelector.LEVEL_ENTRIES;
    }

    /** Why the leader counts as slow compared with this follower; empty if it does not, or if there is nothing to compare. */
    private static String reason(NodeStats own, Candidate follower) {
        NodeStats its = follower.stats();
        if (isSlow(own.syncMicros(), its.syncMicros(), SYNC_MICROS_MIN)) {
            return words("an fsync", own.syncMicros(), follower.nodeId(), its.syncMicros());
        }
        if (its.syncMicros() == 0 && own.syncMicros() >= MovingAverage.LONG_MICROS) {
            return "an fsync takes " + own.syncMicros() / 1_000 + " ms here, and node " + follower.nodeId() + " waits";
        }
        return isSlow(own.applyMicros(), its.applyMicros(), APPLY_MICROS_MIN)
                ? words("applying an entry", own.applyMicros(), follower.nodeId(), its.applyMicros())
                : "";
    }

    private static boolean isSlow(long own, long its, long min) {
        return its > 0 && own >= min && own >= SLOWDOWN_FACTOR * its;
    }

    private static String words(String what, long own, String nodeId, long its) {
        return what + " takes " + own / 1_000 + " ms here and " + its / 1_000 + " ms at node " + nodeId;
    }
}
