package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.ObjectId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;

/** Packs the runs of one channel into objects, see {@link ObjectFormat}. Not thread-safe. */
public final class ObjectPacker {
    /** A block ends with the run that reaches this size. A reader of one message fetches its whole block. */
    private static final int BLOCK_BYTES = 1 << 20;

    private final StorageCodec codec;
    private final int blockRunsMax;
    private final List<PutRun> open = new ArrayList<>();
    private final List<Encoded> closed = new ArrayList<>();
    private int openBytes;
    private int bytes;

    private record Encoded(long channelId, long first, long last, int runs, ByteBuffer content) {}

    ObjectPacker(StorageCodec codec, int blockRunsMax) {
        this.codec = codec;
        this.blockRunsMax = blockRunsMax;
    }

    /** The size of the object so far. */
    public int bytes() {
        return bytes;
    }

    /** Returns by how many bytes the object has grown. */
    public int add(PutRun run) {
        int length = ObjectFormat.length(run, codec);
        open.add(run);
        openBytes += length;
        bytes += length;
        if (openBytes >= BLOCK_BYTES || open.size() == blockRunsMax) {
            closeBlock();
        }
        return length;
    }

    private void closeBlock() {
        ByteBuffer content = ByteBuffer.allocate(openBytes);
        open.forEach(run -> ObjectFormat.write(run, codec, content));
        PutRun last = open.get(open.size() - 1);
        closed.add(new Encoded(
                last.channelId(), open.get(0).first(), StoredChannel.lastOf(last), open.size(), content.flip()));
        open.clear();
        openBytes = 0;
    }

    /**
     * Returns the object, and begins the next one.
     *
     * @param blocks gets each block with the number of its runs
     */
    public byte[] finish(ObjectId id, ObjIntConsumer<ObjectBlock> blocks) {
        if (!open.isEmpty()) {
            closeBlock();
        }
        byte[] object = new byte[bytes];
        int offset = 0;
        for (Encoded block : closed) {
            int length = block.content.remaining();
            block.content.get(object, offset, length);
            int checksum = ObjectFormat.checksum(object, offset, length);
            blocks.accept(
                    new ObjectBlock(id, block.channelId, block.first, block.last, offset, length, checksum),
                    block.runs);
            offset += length;
        }
        closed.clear();
        bytes = 0;
        return object;
    }
}
