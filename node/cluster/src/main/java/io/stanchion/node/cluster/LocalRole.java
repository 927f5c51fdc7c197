package io.stanchion.node.cluster;

import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.storage.DiskSpaceMonitor;
import io.stanchion.raftsm.ratis.GroupMember;

/** This node's role in the group, read from its running replica. */
record LocalRole(RaftNode raft, GroupMember self, DiskSpaceMonitor disk) implements GroupRole {
    @Override
    public boolean isMember() {
        return raft.members().stream().anyMatch(member -> member.nodeId().equals(self.nodeId()));
    }

    @Override
    public boolean hasLeader() {
        return raft.isRunning() && !raft.leader().isEmpty();
    }

    @Override
    public boolean leads() {
        return raft.isLeaderReady();
    }

    @Override
    public void stepDownIfMoved() {
        new RaftAdmin(raft).stepDownIfMoved(self);
    }

    @Override
    public long term() {
        return raft.term();
    }

    @Override
    public long committed() {
        return raft.committed();
    }

    @Override
    public boolean isDiskShort() {
        return disk.isShort();
    }
}
