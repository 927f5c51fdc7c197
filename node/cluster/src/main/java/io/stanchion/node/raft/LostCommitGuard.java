package io.stanchion.node.raft;

import io.stanchion.node.storage.RaftLogWatermarks;
import io.stanchion.node.storage.RefusedCommands;
import io.stanchion.proto.mark.RefusalMarks;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.transport.RequestGuard;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link RaftLogWatermarks} of a follower, and refuses the requests that contradict them. Raft assumes that no disk forgets anything. If
 * one has, a leader may lack committed entries, and Ratis would overwrite their last copy or reject that leader silently. Also exchanges
 * the marks of {@link RefusedCommands}, because a replica that disagrees about one has another history. Thread-safe.
 */
final class LostCommitGuard implements RequestGuard {
    private final RaftLogWatermarks marks;
    private final RefusedCommands refused;
    private final Consumer<LostCommitsException> onLoss;
    private final AtomicReference<@Nullable LostCommitsException> loss = new AtomicReference<>();

    /** @param onLoss called once, when a leader lacks committed entries. All entries are refused from then on */
    LostCommitGuard(RaftLogWatermarks marks, RefusedCommands refused, Consumer<LostCommitsException> onLoss) {
        this.marks = marks;
        this.refused = refused;
        this.onLoss = onLoss;
    }

    @Override
    public void beforeVote(RequestVoteRequestProto request) throws IOException {
        refused.beforeVote(RefusalMarksField.read(request.getServerRequest()));
        admitVote(request);
    }

    @Override
    public RequestVoteRequestProto asCandidate(RequestVoteRequestProto request) throws IOException {
        admitVote(request);
        RefusalMarks own = request.getPreVote() ? refused.forPreVote() : refused.forVote(request.getCandidateTerm());
        return request.toBuilder()
                .setServerRequest(RefusalMarksField.add(request.getServerRequest(), own))
                .build();
    }

    @Override
    public RaftRpcRequestProto asLeader(RaftRpcRequestProto header) {
        return RefusalMarksField.add(header, refused.decided());
    }

    @Override
    public void beforeInstall(RaftServer.Division division, InstallSnapshotRequestProto request) throws IOException {
        if (request.getLeaderTerm() >= division.getInfo().getCurrentTerm()) {
            followRefusals(request.getLeaderTerm(), request.getServerRequest());
        }
    }

    private void followRefusals(long leaderTerm, RaftRpcRequestProto header) throws IOException {
        String conflict = refused.follow(leaderTerm, RefusalMarksField.read(header));
        if (!conflict.isEmpty()) {
            throw report(new LostCommitsException(conflict));
        }
    }

    private void admitVote(RequestVoteRequestProto request) throws IOException {
        if (!marks.mayElect(positionOf(request.getCandidateLastEntry()))) {
            throw new IOException(
                    "no vote: this node may have lost entries, and another node has more than the candidate");
        }
        if (!request.getPreVote()) {
            marks.vote(request.getCandidateTerm());
        }
    }

    @Override
    public void beforeAppend(RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        if (loss.get() != null) {
            throw new IOException("this node's log goes into quarantine", loss.get());
        }
        LogPosition committed =
                marks.committed(); // before the term: only leaders from that term on must have the entry
        if (request.getLeaderTerm()
                < Math.max(committed.term(), division.getInfo().getCurrentTerm())) {
            return; // Ratis refuses a deposed leader
        }
        followRefusals(request.getLeaderTerm(), request.getServerRequest());
        if (request.getPreviousLog().getTerm() > 0) {
            requireFit(committed, positionOf(request.getPreviousLog()));
        }
        for (LogEntryProto entry : request.getEntriesList()) {
            requireFit(committed, new LogPosition(entry.getTerm(), entry.getIndex()));
        }
        for (LogEntryProto entry : request.getEntriesList()) {
            TermIndex own = division.getRaftLog().getTermIndex(entry.getIndex());
            if (own == null) {
                return;
            }
            if (own.getTerm() != entry.getTerm()) {
                if (entry.getIndex() > committed.index()) {
                    marks.truncate(request.getLeaderTerm(), entry.getIndex());
                } else if (division.getRaftLog().contains(TermIndex.valueOf(committed.term(), committed.index()))) {
                    // Otherwise a checkpoint has overtaken this part of the log, and Ratis refuses the request.
                    requireFit(
                            new LogPosition(own.getTerm(), own.getIndex()),
                            new LogPosition(entry.getTerm(), entry.getIndex()));
                }
                return;
            }
        }
    }

    private void requireFit(LogPosition committed, LogPosition leaders) throws IOException {
        if (!committed.fitsWith(leaders)) {
            throw report(new LostCommitsException(committed, leaders));
        }
    }

    private IOException report(LostCommitsException found) {
        if (loss.compareAndSet(null, found)) {
            onLoss.accept(found);
        }
        return new IOException(found);
    }

    @Override
    public void beforeConfirm(long leaderTerm, long index) throws IOException {
        marks.confirm(leaderTerm, index);
    }

    private static LogPosition positionOf(TermIndexProto entry) {
        return new LogPosition(entry.getTerm(), entry.getIndex());
    }
}
