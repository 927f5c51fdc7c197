package io.stanchion.node.cluster;

import io.stanchion.node.raft.LogReports;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.raftsm.store.LogPosition;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * What a node whose log is in doubt concludes from the answers of the other voters. It could elect a candidate that lacks an entry
 * which the node has lost. So it votes only for a log that reaches as far as the best one.
 *
 * @param position the node votes only for candidates whose log ends here or later
 * @param term the highest term in the answers
 * @param absent the voters that have not answered, and may have the only copy of an entry; empty if a leader has answered
 * @param committed the last entry that a voter without a usable log knows to be committed
 * @param damaged the best end among the voters that wait because of damage
 */
record VoteFloor(LogPosition position, long term, Set<String> absent, LogPosition committed, LogPosition damaged) {
    private static final long TERM_GAP = 1_000;

    /**
     * @param ownEnd the last entry of this node
     * @param voters node IDs, without this node
     * @param answers by node ID
     */
    static VoteFloor of(LogPosition ownEnd, long ownTerm, Set<String> voters, Map<String, PeerStateReply> answers) {
        LogPosition best = ownEnd;
        LogPosition bestDamaged = LogPosition.NONE;
        LogPosition committed = LogPosition.NONE;
        long term = ownTerm;
        Set<String> absent = new TreeSet<>();
        for (String voter : voters) {
            LogReport report = answers.getOrDefault(voter, PeerStateReply.getDefaultInstance())
                    .getLog();
            LogPosition end = report.hasEnd() ? LogReports.positionOf(report.getEnd()) : LogPosition.NONE;
            if (report.getState() == LogReport.State.LEADING && report.getTerm() >= ownTerm) {
                return new VoteFloor(end, report.getTerm(), Set.of(), LogPosition.NONE, LogPosition.NONE);
            }
            term = Math.max(term, report.getTerm());
            switch (report.getState()) {
                case LEADING, USABLE -> best = best.max(end);
                case DAMAGED -> bestDamaged = bestDamaged.max(end);
                case UNUSABLE -> committed = committed.max(end);
                default -> absent.add(voter);
            }
        }
        // A damaged node is no candidate while a voter is absent, so nobody could reach its position.
        return new VoteFloor(absent.isEmpty() ? best.max(bestDamaged) : best, term, absent, committed, bestDamaged);
    }

    /** Whether a voter that waits because of damage has more than all logs that could be elected. */
    boolean isBelowDamaged() {
        return position.isBefore(damaged);
    }

    /** Whether a committed entry is known to be missing from all logs that could be elected. */
    boolean lacksCommitted() {
        return position.isBefore(committed);
    }

    /** What would prove that the floor covers all committed entries; empty if that is proven. Completes "waiting for". */
    String obstacle() {
        if (!absent.isEmpty()) {
            return "a leader, or for the answer of " + String.join(", ", absent);
        }
        return lacksCommitted() ? "a node with an intact copy of " + committed.describe() : "";
    }

    /**
     * A term above those that absent nodes have reached, for a node that continues without them. If both sides used the same term for
     * different entries, Raft would take their logs for equal. The minutes since 1970 grow faster than the terms of a cluster.
     */
    static long unusedTerm(long known) {
        return Math.max(known + TERM_GAP, TimeUnit.MILLISECONDS.toMinutes(System.currentTimeMillis()));
    }
}
