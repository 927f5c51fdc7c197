package io.stanchion.gateway.jetstream.archive;

import static io.stanchion.gateway.jetstream.archive.InputBuffer.refuseIf;

import io.stanchion.gateway.jetstream.archive.InputBuffer.Underflow;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads an archive as its chunks arrive. It holds one compressed block and one message, or one chunk of a large message. Not thread-safe. */
public final class ArchiveReader {
    // One chunk can decompress to 200 GB. The storage limits bound the messages in it, and these two bound all other
    // content.
    private static final long OTHER_BYTES_FREE = 128 << 20;
    private static final int OTHER_BYTES_PER_COMPRESSED_BYTE = 1_024;

    private final InputBuffer compressed = new InputBuffer();
    private final InputBuffer content = new InputBuffer();
    private final ArchivedState announced;
    private final ArchiveSink sink;
    private final Memory memory;
    private final S2Decoder decoder;
    private @Nullable FormatReader format;

    /** Limits the buffers of a reader. */
    @FunctionalInterface
    public interface Memory {
        /** @throws IOException if the buffers may not have this size together */
        void reserve(long bytes) throws IOException;
    }

    /** @param announced by the restore request. Only the tar format needs it, which has the state at its end or not at all */
    public ArchiveReader(ArchivedState announced, ArchiveSink sink, Memory memory) {
        this.announced = announced;
        this.sink = sink;
        this.memory = memory;
        decoder = new S2Decoder(compressed, content, memory);
    }

    public void add(byte[] chunk) throws IOException {
        memory.reserve((long) compressed.capacityWith(chunk.length) + content.capacityWith(0));
        int start = compressed.extend(chunk.length);
        System.arraycopy(chunk, 0, compressed.array(), start, chunk.length);
    }

    /** Reads one item, or decompresses one block. Returns false if it needs another chunk. */
    public boolean step() throws IOException {
        content.mark();
        try {
            readItem();
            return true;
        } catch (Underflow e) {
            content.reset();
        }
        // A block file of a tar archive can have several deleted messages for each stored one.
        long otherBytes = content.offset() - (format == null ? 0 : 8 * format.messageBytes);
        refuseIf(
                otherBytes > OTHER_BYTES_FREE + OTHER_BYTES_PER_COMPRESSED_BYTE * compressed.offset(),
                "the archive expands too much for the messages that it has; use \"stanchion import\"");
        compressed.mark();
        try {
            decoder.readFrame();
            return true;
        } catch (Underflow e) {
            compressed.reset();
            return false;
        }
    }

    private void readItem() throws Underflow, IOException {
        if (format != null) {
            format.step();
        } else if (content.read(ArcReader.MAGIC.size()).equals(ArcReader.MAGIC)) {
            format = new ArcReader(content, sink);
        } else {
            content.reset();
            sink.onState(announced);
            format = new TarReader(content, sink, announced.first());
        }
    }

    /** To be called after the last chunk, when {@link #step} has returned false. */
    public void requireEnd() throws IOException {
        refuseIf(format == null || !format.hasEnded || !decoder.isBetweenFrames(), "the archive is truncated");
    }

    /** How many decompressed bytes are read. */
    public long offset() {
        return content.offset();
    }
}
