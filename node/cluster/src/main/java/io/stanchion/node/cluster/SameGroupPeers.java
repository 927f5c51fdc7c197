package io.stanchion.node.cluster;

import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.Watermark;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Ignores the answers of a second cluster. A member that has lost its disk may have founded one, under its old node ID and at its old
 * address. Its list of members lacks this node, which would then conclude that it was removed.
 *
 * @param groupId of this node's cluster; empty if the cluster was formed from a list of peers
 */
record SameGroupPeers(Membership.Peers peers, Supplier<String> groupId) implements Membership.Peers {
    @Override
    public PeerStateReply peerState(String nodeId, String directoryId) throws IOException {
        return checked(nodeId, peers.peerState(nodeId, directoryId));
    }

    @Override
    public PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark own) throws IOException {
        return checked(nodeId, peers.exchangeWatermark(nodeId, directoryId, own));
    }

    private PeerStateReply checked(String nodeId, PeerStateReply reply) throws IOException {
        if (!reply.getGroupId().isEmpty() && !reply.getGroupId().equals(groupId.get())) {
            throw new IOException("node " + nodeId + " belongs to another cluster");
        }
        return reply;
    }

    @Override
    public void removeVoter(String leader) throws IOException {
        peers.removeVoter(leader);
    }

    @Override
    public void addVoter(String leader, String raftId, boolean moved) throws IOException {
        peers.addVoter(leader, raftId, moved);
    }
}
