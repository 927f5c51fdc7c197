package io.stanchion.node.peer;

import io.stanchion.proto.peer.CheckpointFile;
import io.stanchion.proto.peer.CheckpointOrigin;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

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

    /** A later backup recognises a file by this description. */
    static CheckpointFile describe(Path file) throws IOException {
        return CheckpointFile.newBuilder()
                .setName(String.valueOf(file.getFileName()))
                .setSize(Files.size(file))
                .setModifiedNanos(Files.getLastModifiedTime(file).to(TimeUnit.NANOSECONDS))
                .build();
    }
}
