package io.stanchion.node.peer;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.stanchion.proto.peer.CheckpointChunk;
import io.stanchion.proto.peer.CheckpointEnd;
import io.stanchion.proto.peer.CheckpointFile;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Sends files as fast as the receiver reads. Gives up when the receiver has gone or reads nothing. For one thread. */
final class FileChunkSender {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final long STALL_SECONDS_MAX = 60;

    private final ServerCallStreamObserver<CheckpointChunk> receiver;
    private final Guard guard;
    private final Semaphore ready = new Semaphore(0);

    /** Checked before each chunk; can abort the transfer. */
    @FunctionalInterface
    interface Guard {
        /** @throws IOException with the reason for which the rest is not sent */
        void check(long bytesSent) throws IOException;
    }

    private long bytesSent;

    /** @param receiver the open call; nothing must have been sent on it, because its handlers are set here */
    FileChunkSender(ServerCallStreamObserver<CheckpointChunk> receiver, Guard guard) {
        this.receiver = receiver;
        this.guard = guard;
        receiver.setOnReadyHandler(ready::release);
        receiver.setOnCancelHandler(ready::release);
    }

    void send(CheckpointChunk chunk) {
        receiver.onNext(chunk);
    }

    void send(CheckpointFile announced, Path file) throws IOException, InterruptedException {
        receiver.onNext(CheckpointChunk.newBuilder().setFile(announced).build());
        try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
            while (in.read(buffer) >= 0) {
                buffer.flip();
                if (buffer.hasRemaining()) {
                    awaitReady();
                    guard.check(bytesSent);
                    bytesSent += buffer.remaining();
                    receiver.onNext(CheckpointChunk.newBuilder()
                            .setData(ByteString.copyFrom(buffer))
                            .build());
                }
                buffer.clear();
            }
        }
    }

    void end(Checkpoint checkpoint, int files) {
        receiver.onNext(CheckpointChunk.newBuilder()
                .setEnd(CheckpointEnd.newBuilder()
                        .setTerm(checkpoint.position().term())
                        .setIndex(checkpoint.position().index())
                        .setFiles(files))
                .build());
        receiver.onCompleted();
    }

    private void awaitReady() throws IOException, InterruptedException {
        while (!receiver.isReady()) {
            if (receiver.isCancelled()) {
                throw new IOException("the receiver has gone");
            }
            if (!ready.tryAcquire(STALL_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new IOException("the receiver has read nothing for " + STALL_SECONDS_MAX + " s");
            }
        }
    }
}
