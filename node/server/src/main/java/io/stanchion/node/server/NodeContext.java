package io.stanchion.node.server;

import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.config.NodeConfig;
import java.util.concurrent.ScheduledExecutorService;

/** The parts of a node that exist before its {@link ClientServices}. The configuration is that of the start; a reload does not change it. */
record NodeContext(
        NodeConfig config,
        Accounts accounts,
        ClusterPeers peers,
        LocalReplica replica,
        MembershipServices member,
        ScheduledExecutorService scheduler,
        CloseStack closeStack) {
    /** A process sends fewer than 2^20 frames of one kind per millisecond. */
    private static final int FRAMES_BITS = 20;

    Timers timers() {
        return Timers.of(scheduler);
    }

    /** Higher than the number of any frame that an earlier process of this node has sent. */
    long firstFrameNumber() {
        return peers.process() << FRAMES_BITS;
    }
}
