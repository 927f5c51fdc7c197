package io.stanchion.node.cluster;

import io.stanchion.node.peer.NodeStats;
import io.stanchion.node.raft.RaftNode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the next leader for a planned transfer. The follower with the longest log wins, because the transfer has to wait for missing
 * entries. Among followers whose logs are practically equal, the process that has run longest wins: a JVM that has just started is slow
 * until it has compiled its hot code, and all clients wait for the leader. A {@link NodeStats#lagging lagging} follower is the last resort.
 */
public final class TransfereeSelector {
    /** Logs that differ by fewer entries count as equal: under load each follower is a few entries behind at times. */
    static final long LEVEL_ENTRIES = 100;

    /** A follower that lacks more entries than this cannot take over leadership: publishing would stop while it catches up. */
    static final long BEHIND_MAX = 1_000;

    /** After this time a process has reached its full speed. */
    static final long WARM_MILLIS = 120_000;

    /** A follower that has been silent for longer counts as dead. */
    static final long LATE_MILLIS = 5_000;

    private TransfereeSelector() {}

    /**
     * A follower that could lead.
     *
     * @param matchIndex the last entry that its log shares with the leader's
     * @param silentMillis time since its last answer to the leader, less the time between two heartbeats
     */
    public record Candidate(String nodeId, long matchIndex, long silentMillis, NodeStats stats) {
        boolean isEligible() {
            return silentMillis <= RaftNode.SILENT_MILLIS && !stats.stopping();
        }

        boolean isLate() {
            return silentMillis <= LATE_MILLIS && stats.isConnected() && !stats.stopping();
        }

        long warmth() {
            return Math.min(stats.uptimeMillis(), WARM_MILLIS);
        }
    }

    /** Whether the followers can store something without this leader: those that are neither silent nor stopping are a majority. */
    static boolean leavesMajority(List<Candidate> followers) {
        long staying = followers.stream()
                .filter(each -> each.isEligible() || each.isLate())
                .count();
        return 2 * staying > followers.size() + 1;
    }

    static Optional<String> choose(List<Candidate> followers) {
        List<Candidate> willing =
                followers.stream().filter(Candidate::isEligible).toList();
        if (willing.isEmpty()) { // on an overloaded machine all followers may answer late; an attempt costs little
            willing = followers.stream().filter(Candidate::isLate).toList();
        }
        long longest = longestLog(willing);
        List<Candidate> caughtUp = willing.stream()
                .filter(candidate -> !candidate.stats.lagging() && longest - candidate.matchIndex <= BEHIND_MAX)
                .toList();
        return best(caughtUp.isEmpty() ? willing : caughtUp);
    }

    static long longestLog(List<Candidate> followers) {
        return followers.stream().mapToLong(Candidate::matchIndex).max().orElse(0);
    }

    private static Optional<String> best(List<Candidate> willing) {
        long best = longestLog(willing);
        return willing.stream()
                .filter(candidate -> best - candidate.matchIndex <= LEVEL_ENTRIES)
                .max(Comparator.comparingLong(Candidate::warmth).thenComparingLong(Candidate::matchIndex))
                .map(Candidate::nodeId);
    }
}
