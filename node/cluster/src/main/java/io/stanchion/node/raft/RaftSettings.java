package io.stanchion.node.raft;

import io.stanchion.node.config.ElectionTimeouts;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.transport.TransportSettings;
import java.util.List;

/**
 * Settings of this node's Raft server.
 *
 * @param voters all nodes in the configuration file, this one included; they count only at the first start of a new cluster
 * @param acceptsJoiners whether other nodes may connect although {@code voters} lists none
 * @param isLasting whether each entry is forced to disk, so that it survives a power failure
 */
public record RaftSettings(
        String clusterId,
        String nodeId,
        String bindHost,
        List<GroupMember> voters,
        boolean acceptsJoiners,
        boolean isLasting,
        ElectionTimeouts elections) {

    /** For a node that has all other nodes in its configuration file. */
    public RaftSettings(
            String clusterId,
            String nodeId,
            String bindHost,
            List<GroupMember> voters,
            boolean isLasting,
            ElectionTimeouts elections) {
        this(clusterId, nodeId, bindHost, voters, false, isLasting, elections);
    }

    public GroupMember self() {
        return voters.stream()
                .filter(voter -> voter.nodeId().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("node " + nodeId + " is not among the voters"));
    }

    /** A standalone node has no peers that could connect, so it opens no port. */
    int listenPort() {
        return voters.size() == 1 && !acceptsJoiners ? TransportSettings.NO_PORT : self().raftPort();
    }
}
