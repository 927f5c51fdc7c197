package io.stanchion.node.config;

import io.stanchion.node.config.type.HostPort;
import java.util.List;

/**
 * Auto configuration: how a node without {@code peers} finds its cluster.
 *
 * @param isOn false for a standalone node, and for a node with {@code peers}
 * @param seeds peer ports of other nodes; this node may be among them
 * @param mayBootstrap whether this node may found the cluster if it finds none
 * @param isJetStreamCluster whether the settings are those of a clustered nats-server, which name no founder
 * @param foundsWithout the nodes that need not answer before a cluster is founded: seeds as {@code host:port}, or node IDs of {@code peers}
 * @param nodesExpected how many members a new cluster needs before it serves clients; 0 to derive that from the seeds
 * @param waitMillis how long a node looks for a cluster before it founds one
 */
public record DiscoveryConfig(
        boolean isOn,
        List<HostPort> seeds,
        boolean mayBootstrap,
        boolean isJetStreamCluster,
        List<String> foundsWithout,
        int nodesExpected,
        long waitMillis) {
    /** For a standalone node, and for a node with {@code peers}. */
    public static DiscoveryConfig off(List<String> foundsWithout) {
        return new DiscoveryConfig(false, List.of(), false, false, foundsWithout, 0, 0);
    }
}
