package io.stanchion.node.raft;

import io.stanchion.raftsm.ratis.RaftPeerIds;
import java.util.Collection;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Counts majorities in the Raft group. Thread-safe. */
public record QuorumCounter(RaftNode node) {
    /** Whether these nodes are a majority. During a change of members, they must be one of the old and of the new members. */
    public boolean areQuorum(Set<String> nodeIds) {
        RaftServer.Division running = node.division();
        if (running == null) {
            return false;
        }
        RaftConfiguration group = running.getRaftConf();
        return areQuorum(nodeIds, group.getCurrentPeers(), group.getPreviousPeers());
    }

    static boolean areQuorum(Set<String> nodeIds, Collection<RaftPeer> current, Collection<RaftPeer> previous) {
        return isMajority(nodeIds, current) && (previous.isEmpty() || isMajority(nodeIds, previous));
    }

    private static boolean isMajority(Set<String> nodeIds, Collection<RaftPeer> voters) {
        int count = 0;
        for (RaftPeer voter : voters) {
            count += nodeIds.contains(RaftPeerIds.nodeId(voter.getId())) ? 1 : 0;
        }
        return 2 * count > voters.size();
    }
}
