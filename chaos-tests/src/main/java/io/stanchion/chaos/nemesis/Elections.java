package io.stanchion.chaos.nemesis;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.FaultLog;
import java.time.Duration;

/** Transfers leadership. An election changes the term and the vote on all disks. */
final class Elections {
    /** On saturated cores, a rebuilt node may lag for more than a minute, and gets no leadership meanwhile. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private Elections() {}

    /**
     * Forces an election in which this node is neither the old nor the new leader, unless it leads already. Retries if
     * the leader stays.
     */
    static void forceElectionWithout(NodeProcess node, ProcessCluster cluster, FaultLog faults) {
        Await.until("the leader did not change", LIMIT, () -> tryOne(node, cluster, faults));
    }

    private static boolean tryOne(NodeProcess node, ProcessCluster cluster, FaultLog faults) {
        NodeProcess leader = cluster.awaitLeader(LIMIT);
        NodeProcess transferee = cluster.followersOf(leader).stream()
                .filter(candidate -> candidate != node)
                .findFirst()
                .orElseThrow();
        return tryTransfer(transferee, cluster, faults);
    }

    /** Retries while the node is catching up. */
    static void transferTo(NodeProcess node, ProcessCluster cluster, FaultLog faults) {
        Await.until(node.id() + " did not become leader", LIMIT, () -> tryTransfer(node, cluster, faults));
    }

    private static boolean tryTransfer(NodeProcess transferee, ProcessCluster cluster, FaultLog faults) {
        boolean leads = cluster.tryTransferLeadership(transferee, faults::record);
        if (leads) {
            faults.record(transferee.id() + " leads");
        }
        return leads;
    }
}
