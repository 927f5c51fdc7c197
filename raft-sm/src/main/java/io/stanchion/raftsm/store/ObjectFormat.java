package io.stanchion.raftsm.store;

import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.ObjectBlock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * An object is a series of frames, one for each run: channel ID (8 bytes), first sequence (8), length (4), and the run as the
 * {@link StorageCodec} writes it. So each run keeps its checksum or its encryption. Only the log says where the blocks begin.
 */
final class ObjectFormat {
    private static final int FRAME_HEADER_LENGTH = TableKeys.RUN_LENGTH + Integer.BYTES;

    private ObjectFormat() {}

    static int length(PutRun run, StorageCodec codec) {
        return FRAME_HEADER_LENGTH + codec.length(run);
    }

    /** Appends {@link #length} bytes. */
    static void write(PutRun run, StorageCodec codec, ByteBuffer to) {
        int length = codec.length(run);
        to.putLong(run.channelId()).putLong(run.first()).putInt(length);
        codec.write(run, to.slice(to.position(), length));
        to.position(to.position() + length);
    }

    static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    /**
     * Returns the runs of a block, in order.
     *
     * @throws IOException if these are not the bytes of the block
     */
    @SuppressWarnings("UnusedException") // a CorruptMessageException among the causes would quarantine this node
    static List<PutRun> decode(ObjectBlock block, byte[] bytes, StorageCodec codec) throws IOException {
        if (bytes.length != block.length() || checksum(bytes, 0, bytes.length) != block.checksum()) {
            throw damaged(block, "the checksum does not match");
        }
        List<PutRun> runs = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        while (in.remaining() > FRAME_HEADER_LENGTH) {
            long channelId = in.getLong();
            long first = in.getLong();
            int length = in.getInt();
            if (channelId != block.channelId() || length < 0 || length > in.remaining()) {
                throw damaged(block, "a frame is malformed");
            }
            byte[] value = new byte[length];
            in.get(value);
            try {
                runs.add(codec.read(channelId, first, value));
            } catch (CorruptMessageException e) {
                throw damaged(block, String.valueOf(e.getMessage()));
            }
        }
        return runs;
    }

    private static IOException damaged(ObjectBlock block, String problem) {
        return new IOException("the object " + block.object().key() + " has wrong bytes from offset " + block.offset()
                + ": " + problem + "; check the object store, or restore the object from a copy");
    }
}
