package io.stanchion.node.server;

import io.stanchion.node.admin.ImportClientGate;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.RaftAdmin;
import io.stanchion.node.cluster.StaleCheckpointGuard;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.raft.BatchSubmitter;
import io.stanchion.node.raft.BatchingProposer;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.remote.RemoteStorages;
import io.stanchion.node.storage.DiskSpaceMonitor;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.ratis.LogBudget;
import io.stanchion.raftsm.ratis.ReplicaSetup;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.raftsm.store.StoreSettings;
import java.util.concurrent.TimeUnit;

/**
 * The first of the three assemblies: this node's replica of the log and of the state that the log produces.
 *
 * @param machine applies the entries of the log
 * @param raft the Raft server, which replicates the log and feeds the state machine
 * @param group changes membership and leadership
 * @param log forwards this node's proposals to the leader
 * @param importWait whether the state, or the configuration, keeps clients out until an import has ended
 * @param database follows the state machine, if the node has one
 */
record LocalReplica(
        StanchionStateMachine machine,
        RaftNode raft,
        RaftAdmin group,
        BatchingProposer log,
        ImportClientGate importWait,
        NodeSqlDatabase database) {
    private static final int SNAPSHOT_ENTRIES_MAX = 50_000;
    private static final long SNAPSHOT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Builds all components without starting them. */
    static LocalReplica build(
            NodeConfig config,
            NodeStorage storage,
            ClusterPeers links,
            ReplicaEventDispatcher reports,
            CloseStack closeStack) {

        LogBudget allowed = new LogBudget(
                        config.streaming().log().diskBytes(), SNAPSHOT_ENTRIES_MAX, SNAPSHOT_INTERVAL_NANOS)
                .onDisk(DiskSpaceMonitor.total(storage.data().root()))
                .in(config.memory());
        LogBudget budget = config.cluster().isConfigured() ? allowed : allowed.withoutFollowers();
        StanchionStateMachine machine = new StanchionStateMachine(new ReplicaSetup(
                storage.data().root(),
                StoreSettings.of(config.memory()),
                budget,
                storage.encryption(),
                links::clocks,
                System::nanoTime,
                reports,
                new StaleCheckpointGuard(links.checkpoints(), links, storage.data(), reports),
                storage.space()::isTight,
                reports::onSnapshotDue));
        if (config.tieredStorage().isOn()) {
            machine.fetchFrom(closeStack.add(
                    "reads from tiered storage",
                    RemoteStorages.open(config.tieredStorage().storage())));
        }
        RaftNode raft = new RaftNode(
                ComponentConfigs.raft(config), storage.data(), machine, links::stats, links.tls(), config.memory());
        closeStack.add("raft", raft, raft::closeForExit);
        String nodeId = config.cluster().nodeId();
        NodeSqlDatabase database = storage.database();
        BatchSubmitter submitter = database.attach(machine, raft);
        BatchingProposer log = new BatchingProposer(
                nodeId,
                storage.data(),
                ComponentConfigs.log(config),
                submitter,
                System::nanoTime,
                reports::onFault,
                config.memory().limitCounters());
        log.constrainBy(database.constraints());
        ImportClientGate importWait = new ImportClientGate(
                config.streaming().waitsForImport(), links::hasPeerAwaitedImport, machine.view()::importPhase, log);
        return new LocalReplica(machine, raft, new RaftAdmin(raft), log, importWait, database);
    }

    /** Why an operator cannot publish now. A message that is published before the import would make the import of its channel fail. */
    Refusal.Code adminPublishRefusal() {
        return importWait.isWaiting() ? Refusal.Code.IMPORT_AWAITED : log.publishRefusal();
    }
}
