package io.stanchion.node.raft;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.node.storage.RaftLogWatermarks;
import io.stanchion.proto.peer.EntryPosition;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** Builds and reads what a node tells the other nodes about its log. */
public final class LogReports {
    private LogReports() {}

    /** The report of a node whose Raft server has not started yet. */
    public static LogReport beforeStart(DataDirectory data) throws IOException {
        Optional<RaftLogStartupCheck.LogRange> range = data.log().atStart();
        if (data.stage() == DataDirectory.Stage.REJOINING
                || !data.quarantineReason().isEmpty()
                || !data.hasLog()
                || (data.stage() == DataDirectory.Stage.JOINING
                        && data.members().isEmpty())
                || range.filter(RaftLogStartupCheck.LogRange::isNothing).isPresent()) {
            return of(LogReport.State.UNUSABLE, data.marks().committed().term(), LogPosition.NONE, data.marks());
        }
        LogReport.State state = data.marks().doubt().isDamage() ? LogReport.State.DAMAGED : LogReport.State.USABLE;
        return range.map(read -> of(state, read.term(), read.end(), data.marks()))
                .orElse(LogReport.getDefaultInstance());
    }

    static LogReport whileRunning(
            RaftServer.Division running, BooleanSupplier isHeardByMajority, RaftLogWatermarks marks) {
        LogReport.State state = running.getInfo().isLeaderReady() && isHeardByMajority.getAsBoolean()
                ? LogReport.State.LEADING
                : LogReport.State.USABLE;
        RaftLog raftLog = running.getRaftLog();
        TermIndex last = raftLog.getTermIndex(Math.min(raftLog.getFlushIndex(), raftLog.getNextIndex() - 1));
        LogPosition end = last == null ? LogPosition.NONE : new LogPosition(last.getTerm(), last.getIndex());
        return of(state, running.getInfo().getCurrentTerm(), end, marks);
    }

    /** @param end of the log, which a checkpoint may have overtaken */
    private static LogReport of(LogReport.State state, long term, LogPosition end, RaftLogWatermarks marks) {
        return LogReport.newBuilder()
                .setState(state)
                .setTerm(term)
                .setEnd(toProto(end.max(marks.committed())))
                .addAllTermStarts(
                        marks.termStarts().stream().map(LogReports::toProto).toList())
                .build();
    }

    /** Whether the other node is a possible candidate, and reaches the vote floor of this one. */
    public static boolean isElectable(LogReport other, RaftLogWatermarks own) {
        return (other.getState() == LogReport.State.USABLE || other.getState() == LogReport.State.LEADING)
                && own.mayElect(positionOf(other.getEnd()));
    }

    /** False also if the node has not read its log yet. */
    public static boolean hasNoEntries(LogReport report) {
        return report.hasEnd() && report.getEnd().getTerm() == 0;
    }

    /** Whether the node has applied an entry of its present term, and so has a log that fits the leader's. */
    public static boolean isInStep(LogReport report) {
        return report.getTermStartsList().stream().anyMatch(start -> start.getTerm() == report.getTerm());
    }

    /**
     * Checks a leader whose log no longer reaches back to the entry, so that only the starts of its terms can be compared.
     *
     * @throws LostCommitsException if the leader cannot have had the entry
     */
    public static void requireCommitted(LogPosition committed, LogReport leader) {
        for (EntryPosition start : leader.getTermStartsList()) {
            if (!committed.fitsWith(positionOf(start))) {
                throw new LostCommitsException(committed, positionOf(start));
            }
        }
    }

    public static LogPosition positionOf(EntryPosition entry) {
        return new LogPosition(entry.getTerm(), entry.getIndex());
    }

    private static EntryPosition toProto(LogPosition position) {
        return EntryPosition.newBuilder()
                .setTerm(position.term())
                .setIndex(position.index())
                .build();
    }
}
