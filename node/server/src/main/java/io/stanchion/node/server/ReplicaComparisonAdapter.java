package io.stanchion.node.server;

import io.stanchion.node.digest.ReplicaComparison;
import io.stanchion.raftsm.ratis.GroupMember;
import java.util.List;

/** Exposes this node's replica to the replica comparison. */
record ReplicaComparisonAdapter(LocalReplica replica) implements ReplicaComparison.LocalNode {
    @Override
    public boolean isLeading() {
        return replica.raft().isLeaderReady();
    }

    @Override
    public boolean isCaughtUp() {
        return replica.raft().notReadyReason().isEmpty();
    }

    @Override
    public List<String> members() {
        return replica.raft().members().stream().map(GroupMember::nodeId).toList();
    }

    @Override
    public boolean allMembersRespond() {
        return replica.group().allMembersRespond();
    }

    @Override
    public long changes() {
        return replica.machine().changes();
    }
}
