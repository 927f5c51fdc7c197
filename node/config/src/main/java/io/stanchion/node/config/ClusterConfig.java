package io.stanchion.node.config;

import java.util.List;

/**
 * The nodes that share one Raft log.
 *
 * @param nodeId the ID of this node
 * @param members all nodes, including this one; only this node if it is standalone or discovers the others
 * @param listenHost the address on which the other nodes reach this node
 * @param allowsAddRemoveNode whether clients may request membership changes
 * @param advertisesPeers whether clients are told the addresses of the other nodes
 * @param compareMillis interval between two comparisons of the replicas; 0 disables them
 * @param security authentication on the node-to-node ports
 * @param discovery how a node without a list of members finds the others
 */
public record ClusterConfig(
        String nodeId,
        List<Member> members,
        String listenHost,
        ElectionTimeouts elections,
        boolean allowsAddRemoveNode,
        boolean advertisesPeers,
        long compareMillis,
        PeerSecurity security,
        DiscoveryConfig discovery) {
    /** The node ID of a server without a cluster. */
    public static final String STANDALONE_NODE_ID = "single";

    /**
     * A node and its addresses. The ports are from 1 to 65535; those of a standalone node are 0, which means any free port.
     *
     * @param peerPort for routed messages, acks, checkpoints and administration
     * @param raftPort for the Raft log
     */
    public record Member(String nodeId, String host, int peerPort, int raftPort) {}

    /** Whether there is no other node, and none can join. */
    public boolean isStandalone() {
        return members.size() == 1 && !discovery.isOn();
    }

    /** Whether a cluster is configured. Monitoring shows it as a cluster even if it has only one member. */
    public boolean isConfigured() {
        return self().peerPort() > 0;
    }

    /** @throws IllegalStateException if {@code members} does not contain this node */
    public Member self() {
        return members.stream()
                .filter(member -> member.nodeId().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("node " + nodeId + " is not a member"));
    }
}
