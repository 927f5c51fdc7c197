package io.stanchion.node.cluster;

import io.stanchion.node.config.ProgramName;
import io.stanchion.node.peer.BackupSource;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.proto.peer.CheckpointOrigin;
import io.stanchion.raftsm.model.version.DataFormat;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Provides checkpoints of this replica for backups. Thread-safe. */
final class ReplicaBackupSource implements BackupSource {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long RETRY_MILLIS = 100;
    private static final int ATTEMPTS_PER_SNAPSHOT = 20;

    private final DataDirectory data;
    private final StanchionStateMachine machine;
    private final RaftNode raft;
    private final BooleanSupplier isDiskShort;

    ReplicaBackupSource(DataDirectory data, StanchionStateMachine machine, RaftNode raft, BooleanSupplier isDiskShort) {
        this.data = data;
        this.machine = machine;
        this.raft = raft;
        this.isDiskShort = isDiskShort;
    }

    /** The last applied entries may still be in memory. On an idle node, only a snapshot flushes them to the database. */
    @Override
    public Checkpoint newCheckpoint(long atLeastIndex) throws IOException, InterruptedException {
        if (!raft.isStarted()) {
            throw new IOException("node " + data.nodeId() + " is still starting; take the backup from another node");
        }
        long end = System.nanoTime() + TIMEOUT_NANOS;
        for (int attempt = 0; System.nanoTime() - end < 0; attempt++) {
            if (raft.isRunning() && machine.appliedIndex() >= atLeastIndex) {
                Checkpoint made = machine.newBackupCheckpoint();
                if (made.position().index() >= atLeastIndex) {
                    return made;
                }
                made.close();
                if (attempt % ATTEMPTS_PER_SNAPSHOT == 0) {
                    raft.takeSnapshot();
                }
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
        throw new IOException("node " + data.nodeId() + " has applied the log up to entry " + machine.appliedIndex()
                + " only, and the cluster is at " + atLeastIndex + "; take the backup from another node");
    }

    @Override
    public CheckpointOrigin origin() {
        return CheckpointOrigin.newBuilder()
                .setDataFormat(DataFormat.VERSION)
                .setNodeId(data.nodeId())
                .setDirectoryId(data.directoryId())
                .setVersion(ProgramName.VERSION)
                .setFoundedNanos(machine.view().foundedNanos())
                .setEncrypted(!data.keyCheck().isEmpty())
                .setTimeMillis(System.currentTimeMillis())
                .build();
    }

    @Override
    public boolean isDiskShort() {
        return isDiskShort.getAsBoolean();
    }
}
