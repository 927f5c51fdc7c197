package io.stanchion.node.raft;

import io.stanchion.raftsm.ratis.RaftPeerIds;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/** Whether the replica of this node can serve clients, judged by what it has applied and what the group has committed. Thread-safe. */
final class ReplicaReadiness {
    /** A follower that lacks at most this many committed entries counts as caught up: under load it always lacks a few. */
    private static final long CAUGHT_UP_ENTRIES = 1_000;

    private final LongSupplier appliedIndex;
    private final CatchUpTracker catchUp = new CatchUpTracker();

    ReplicaReadiness(LongSupplier appliedIndex) {
        this.appliedIndex = appliedIndex;
    }

    /** Why this replica cannot serve clients, in a few words; empty if it can. */
    String notReadyReason(RaftServer.Division running) {
        LifeCycle.State state = running.getInfo().getLifeCycleState();
        if (state != LifeCycle.State.RUNNING) {
            return "replica is " + state;
        }
        RaftPeerId leader = running.getInfo().getLeaderId();
        if (leader == null) {
            return "no leader";
        }
        long behind = entriesBehind(running);
        if (running.getInfo().isLeader() && !running.getInfo().isLeaderReady()) {
            return behind > 0 ? CatchUpTracker.behindBy(behind) : "leader is not ready";
        }
        boolean isTermApplied =
                running.getStateMachine().getLastAppliedTermIndex().getTerm()
                        == running.getInfo().getCurrentTerm();
        String lacking =
                catchUp.lacks(commitOf(running, RaftPeerIds.nodeId(leader)), appliedIndex.getAsLong(), isTermApplied);
        if (!lacking.isEmpty()) {
            return lacking;
        }
        return behind > CAUGHT_UP_ENTRIES ? CatchUpTracker.behindBy(behind) : "";
    }

    boolean hasCaughtUp() {
        return catchUp.isDone();
    }

    long entriesBehind(RaftServer.Division running) {
        return Math.max(0, highestCommit(running) - appliedIndex.getAsLong());
    }

    private static OptionalLong commitOf(RaftServer.Division running, String nodeId) {
        return running.getCommitInfos().stream()
                .filter(commit -> RaftPeerIds.nodeId(commit.getServer()).equals(nodeId))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .findFirst();
    }

    private static long highestCommit(RaftServer.Division running) {
        long highest = running.getRaftLog().getLastCommittedIndex();
        for (CommitInfoProto commit : running.getCommitInfos()) {
            highest = Math.max(highest, commit.getCommitIndex());
        }
        return highest;
    }
}
