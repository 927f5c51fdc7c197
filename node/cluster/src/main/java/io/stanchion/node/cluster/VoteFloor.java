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
 * What a node whose log is in doubt concludes from the answers of the other voters. An entry that it has lost may be on only one of them,
 * so a majority of answers is not enough. Even all answers are not: the node could still elect a candidate that lacks the entry. So it
 * votes only for a log that reaches as far as the best one.
 *
 * @param position the node votes only for candidates whose log ends here or later
 * @param term the highest term in which the node may have voted
 * @param obstacle what the node has to wait for; empty if it may start
 */
record VoteFloor(LogPosition position, long term, String obstacle) {
    private static final long TERM_GAP = 1_000;

    /**
     * @param ownEnd the last entry of this node
     * @param voters node IDs, without this node
     * @param answers by node ID
     */
    static VoteFloor of(LogPosition ownEnd, long ownTerm, Set<String> voters, Map<String, PeerStateReply> answers) {
        LogPosition best = ownEnd;
        LogPosition committed = LogPosition.NONE;
        long term = ownTerm;
        Set<String> absent = new TreeSet<>();
        for (String voter : voters) {
            LogReport report = answers.getOrDefault(voter, PeerStateReply.getDefaultInstance())
                    .getLog();
            LogPosition end = report.hasEnd() ? LogReports.positionOf(report.getEnd()) : LogPosition.NONE;
            if (report.getState() == LogReport.State.LEADING && report.getTerm() >= ownTerm) {
                return new VoteFloor(end, report.getTerm(), "");
            }
            term = Math.max(term, report.getTerm());
            switch (report.getState()) {
                case LEADING, USABLE -> best = best.max(end);
                case UNUSABLE -> committed = committed.max(end);
                default -> absent.add(voter);
            }
        }
        if (!absent.isEmpty()) {
            return new VoteFloor(best, term, "a leader, or for the answer of " + String.join(", ", absent));
        }
        return new VoteFloor(
                best, term, best.isBefore(committed) ? "a node with an intact copy of " + committed.describe() : "");
    }

    /**
     * A term above those that absent nodes have reached, for a node that continues without them. If both sides used the same term for
     * different entries, Raft would take their logs for equal. The minutes since 1970 grow faster than the terms of a cluster.
     */
    static long unusedTerm(long known) {
        return Math.max(known + TERM_GAP, TimeUnit.MILLISECONDS.toMinutes(System.currentTimeMillis()));
    }
}
