package io.stanchion.node.cluster;

import io.stanchion.node.raft.AddressBook;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;

/**
 * The members of the Raft group before or after a change. Immutable.
 *
 * @param all in the order of their node IDs, a member that was just added last
 */
record MemberList(List<GroupMember> all) {
    static MemberList of(Collection<RaftPeer> peers, AddressBook addresses) {
        return new MemberList(peers.stream()
                .map(addresses::locate)
                .sorted(Comparator.comparing(GroupMember::nodeId))
                .toList());
    }

    int size() {
        return all.size();
    }

    List<String> nodeIds() {
        return all.stream().map(GroupMember::nodeId).toList();
    }

    MemberList without(String nodeId) {
        return new MemberList(
                all.stream().filter(member -> !member.nodeId().equals(nodeId)).toList());
    }

    MemberList with(GroupMember joining) {
        List<GroupMember> more = new ArrayList<>(all);
        more.add(joining);
        return new MemberList(List.copyOf(more));
    }

    List<RaftPeer> toRaft() {
        return all.stream().map(GroupMember::toRaft).toList();
    }

    /** Whether this node is a member, at this address. */
    boolean contains(GroupMember wanted) {
        return all.stream()
                .anyMatch(member -> member.hasSameAddress(wanted)
                        && (wanted.raftId().isEmpty() || wanted.raftId().equals(member.raftId())));
    }

    /** The IDs of the members that have the node ID or the peer port of another node. */
    List<String> displacedBy(GroupMember joining) {
        return all.stream()
                .filter(member -> member.nodeId().equals(joining.nodeId())
                        || (member.host().equals(joining.host()) && member.peerPort() == joining.peerPort()))
                .map(GroupMember::nodeId)
                .toList();
    }

    void requireMember(String nodeId) throws IOException {
        if (!nodeIds().contains(nodeId)) {
            throw new IOException("node " + nodeId + " is not a member; the members are " + this);
        }
    }

    void refuseSecondAddress(GroupMember joining) throws IOException {
        for (GroupMember member : all) {
            if (member.nodeId().equals(joining.nodeId())) {
                throw new IOException("node " + joining.nodeId() + " is a member at " + member.host() + ":"
                        + member.peerPort()
                        + "; to move it, start it at its new address with its data directory, or with"
                        + " an empty one: it tells the others by itself");
            }
        }
    }

    void refuseTakenAddress(GroupMember joining) throws IOException {
        for (GroupMember other : all) {
            boolean samePeerPort = other.peerPort() == joining.peerPort() && joining.peerPort() != 0;
            if (other.host().equals(joining.host()) && (other.raftPort() == joining.raftPort() || samePeerPort)) {
                throw new IOException("the address of " + joining + " is that of node " + other.nodeId());
            }
        }
    }

    @Override
    public String toString() {
        return String.join(", ", nodeIds());
    }
}
