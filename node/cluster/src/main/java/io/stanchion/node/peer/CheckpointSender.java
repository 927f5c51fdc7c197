package io.stanchion.node.peer;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.stanchion.proto.peer.CheckpointChunk;
import io.stanchion.proto.peer.CheckpointFile;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends one checkpoint on a thread of its own, as fast as the receiver reads. */
final class CheckpointSender implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(CheckpointSender.class);

    /** Makes a checkpoint. */
    @FunctionalInterface
    interface Source {
        Checkpoint newCheckpoint() throws IOException;
    }

    private final Source source;
    private final long atLeastIndex;
    private final ServerCallStreamObserver<CheckpointChunk> receiver;
    private final FileChunkSender chunks;

    /** @param receiver the open call; nothing must have been sent on it, because its handlers are set here */
    CheckpointSender(Source source, long atLeastIndex, ServerCallStreamObserver<CheckpointChunk> receiver) {
        this.source = source;
        this.atLeastIndex = atLeastIndex;
        this.receiver = receiver;
        this.chunks = new FileChunkSender(receiver, sent -> {});
    }

    @Override
    public void run() {
        try (Checkpoint checkpoint = source.newCheckpoint()) {
            if (checkpoint.position().index() < atLeastIndex) {
                throw new IOException("this node has applied up to "
                        + checkpoint.position().index() + " only, " + atLeastIndex + " is wanted");
            }
            List<Path> files = checkpoint.files();
            for (Path file : files) {
                chunks.send(
                        CheckpointFile.newBuilder()
                                .setName(String.valueOf(file.getFileName()))
                                .setSize(Files.size(file))
                                .build(),
                        file);
            }
            chunks.end(checkpoint, files.size());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            log.warn("a checkpoint could not be sent: {}", e.toString());
            receiver.onError(Status.UNAVAILABLE
                    .withDescription(String.valueOf(e.getMessage()))
                    .asRuntimeException());
        }
    }
}
