package io.stanchion.node.server;

import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.Quarantine;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.digest.ReplicaComparison;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.raft.LostCommitsException;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.node.storage.RefusedCommands;
import io.stanchion.raftsm.command.ApplyException;
import io.stanchion.raftsm.model.ReplicaEvent;
import java.io.IOException;
import java.util.concurrent.Executor;

/**
 * Acts on what the state machine reports about the data of this replica.
 *
 * @param timers runs the reactions to membership changes, one at a time
 */
record ReplicaDataObserver(
        NodeConfig config,
        RefusedCommands refused,
        LocalReplica replica,
        ClusterPeers links,
        Quarantine quarantine,
        ReplicaComparison comparison,
        NodeEventListener events,
        Executor timers)
        implements ReplicaEventDispatcher.DataObserver {
    @Override
    public void onOpened(long index, boolean isInstalled) throws IOException {
        replica.raft().compareWithLog(index, isInstalled);
    }

    @Override
    public void onReplicaEvent(ReplicaEvent replicaEvent) {
        comparison.observe(replicaEvent);
    }

    @Override
    public void onMembersChanged() {
        timers.execute(() -> links.follow(replica.raft().members()));
    }

    @Override
    public void onSnapshotDue() {
        replica.raft().takeSnapshot();
    }

    @Override
    public void onCorruption(String what, Throwable cause) {
        quarantine.quarantineNow(what, cause);
    }

    @Override
    public void onFault(String what, Throwable cause) {
        if (cause instanceof LostCommitsException loss) {
            quarantine.onLostBatches(loss);
        } else if (cause instanceof ApplyException failure) {
            String home = "account \"" + config.accounts().streaming() + "\"";
            events.onFault(what.replace(ApplyException.HOME_ACCOUNT, home) + ": " + recordFailure(failure), cause);
        } else {
            events.onFault(what, cause);
        }
    }

    /**
     * The leader's work has failed on this node. The replica itself may be intact, so a node that can read the affected data should lead.
     */
    void onLeaderFault(String what, Throwable cause) {
        String corruption = CorruptDataException.reasonIn(cause);
        if (corruption.isEmpty()) {
            events.onFault(what, cause);
        } else if (config.cluster().isStandalone()) {
            quarantine.quarantineNow(corruption, cause);
        } else {
            quarantine.quarantine(corruption);
        }
    }

    /** Returns the remedy. */
    private String recordFailure(ApplyException failure) {
        if (config.store() == NodeConfig.Store.MEMORY) {
            return "start the node again, it keeps no log";
        }
        try {
            refused.onFailure(failure.mark());
            return refused.remedy();
        } catch (IOException e) {
            return "\"stanchion recover refuse\" needs a record of this, which cannot be written (" + IoErrors.of(e)
                    + "); repair that, and start the node again";
        }
    }
}
