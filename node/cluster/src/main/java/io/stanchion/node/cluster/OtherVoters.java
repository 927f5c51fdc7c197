package io.stanchion.node.cluster;

import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.util.List;

/** The other members of the group, read from this node's log, or from the configuration if the log lists none. */
public record OtherVoters(RaftNode raft, ClusterPeers links, DataDirectory data) implements Quarantine.Others {
    @Override
    public List<String> members() {
        List<GroupMember> inLog = raft.members();
        return inLog.isEmpty()
                ? links.peerAddresses().members()
                : inLog.stream()
                        .map(GroupMember::nodeId)
                        .filter(nodeId -> !nodeId.equals(data.nodeId()))
                        .toList();
    }

    @Override
    public PeerStateReply ask(String nodeId) throws IOException {
        return links.peerState(nodeId, data.directoryId());
    }
}
