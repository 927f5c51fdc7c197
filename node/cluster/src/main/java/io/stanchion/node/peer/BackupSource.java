package io.stanchion.node.peer;

import io.stanchion.proto.peer.CheckpointOrigin;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;

/** Provides checkpoints for backups. Thread-safe. */
public interface BackupSource {
    /**
     * Makes a checkpoint. Blocks until it exists.
     *
     * @param atLeastIndex the checkpoint contains the effects of this log entry
     * @throws IOException with the reason, if no checkpoint is available now
     */
    Checkpoint newCheckpoint(long atLeastIndex) throws IOException, InterruptedException;

    /** Where a checkpoint of this moment comes from. */
    CheckpointOrigin origin();

    /** Whether this node cannot spare the disk space that a checkpoint takes. */
    boolean isDiskShort();
}
