package io.stanchion.node.peer;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.stanchion.node.audit.AuditLog;
import io.stanchion.proto.peer.BackupRequest;
import io.stanchion.proto.peer.CheckpointChunk;
import io.stanchion.proto.peer.CheckpointFile;
import io.stanchion.proto.peer.CheckpointOrigin;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a backup on a thread of its own. Tables and blob files never change, so those that the receiver has are only named. */
final class BackupSender implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(BackupSender.class);

    private final BackupSource source;
    private final BackupRequest request;
    private final String who;
    private final ServerCallStreamObserver<CheckpointChunk> receiver;
    private final FileChunkSender chunks;

    /**
     * @param address of the caller
     * @param receiver the open call; nothing must have been sent on it, because its handlers are set here
     */
    BackupSender(
            BackupSource source,
            BackupRequest request,
            String address,
            ServerCallStreamObserver<CheckpointChunk> receiver) {
        this.source = source;
        this.request = request;
        this.who = request.getCaller() + " (" + address + ")";
        this.receiver = receiver;
        this.chunks = new FileChunkSender(receiver, new SlowBackupGuard(System::nanoTime, source::isDiskShort));
    }

    @Override
    public void run() {
        try {
            if (source.isDiskShort()) {
                throw new IOException("the disk of this node is nearly full; take the backup from another one");
            }
            try (Checkpoint checkpoint = source.newCheckpoint(request.getAtLeastIndex())) {
                AuditLog.note(who, "takes a backup");
                send(checkpoint);
                log.info(
                        "the backup is complete, up to entry {}",
                        checkpoint.position().index());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            log.warn("the backup for {} was not finished: {}", who, e.toString());
            receiver.onError(Status.FAILED_PRECONDITION
                    .withDescription(String.valueOf(e.getMessage()))
                    .asRuntimeException());
        }
    }

    private void send(Checkpoint checkpoint) throws IOException, InterruptedException {
        CheckpointOrigin origin = source.origin();
        chunks.send(CheckpointChunk.newBuilder().setOrigin(origin).build());
        Set<CheckpointFile> held = origin.getDirectoryId().equals(request.getDirectoryId())
                ? new HashSet<>(request.getHeldList())
                : Set.of();
        List<Path> files = checkpoint.files();
        for (Path file : files) {
            CheckpointFile described = BackupSource.describe(file);
            if (Checkpoint.isImmutable(described.getName()) && held.contains(described)) {
                chunks.send(CheckpointChunk.newBuilder()
                        .setFile(described.toBuilder().setHeld(true))
                        .build());
            } else {
                chunks.send(described, file);
            }
        }
        chunks.end(checkpoint, files.size());
    }
}
