package io.stanchion.proto;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.ChunkProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.UploadProto;
import io.stanchion.proto.stream.PublishProto;
import java.security.SecureRandom;

/**
 * Builds the commands that put the data of one large message, or the records of a large atomic batch, into the log: a command for each chunk, in
 * order, and then the command that stores the message or the batch.
 *
 * @param number identifies the upload in the cluster
 * @param bytes the size of the data
 */
public record LargeMessageUpload(long number, int bytes) {
    /** Two chunks fit into a log entry of the default size, and that entry is not a humongous object for the G1 collector. Part of the format: readers find an offset by it. */
    public static final int CHUNK_BYTES = 250 << 10;

    private static final SecureRandom NUMBERS = new SecureRandom();

    public static LargeMessageUpload of(int bytes) {
        return new LargeMessageUpload(NUMBERS.nextLong(), bytes);
    }

    /** The size of the chunk at an offset, which is a multiple of {@link #CHUNK_BYTES}. */
    public int chunkBytes(int offset) {
        return Math.min(CHUNK_BYTES, bytes - offset);
    }

    public CommandProto chunk(int offset, ByteString data) {
        return CommandProto.newBuilder()
                .setChunk(ChunkProto.newBuilder()
                        .setUpload(number)
                        .setOffset(offset)
                        .setData(data))
                .build();
    }

    /** For the command that stores the message. */
    public UploadProto toProto() {
        return UploadProto.newBuilder().setNumber(number).setBytes(bytes).build();
    }

    /** Whether the upload of this command has the records of an atomic batch. */
    public static boolean isOfBatch(CommandProto command) {
        PublishProto run = command.getStream().getPublish();
        return command.hasUpload() && run.getAtomic() && run.getRecords().isEmpty();
    }
}
