package org.apache.ratis.server.raftlog.segmented;

import io.stanchion.raftsm.correction.ReplacesRatisClass;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/**
 * Writes one segment of the Raft log. Stands in for the class of this name in Ratis, which fills every byte with a zero before it writes the
 * byte, whatever its configuration. Such preallocation makes a small fsync faster, because the size of the file does not change. For large
 * writes it only doubles the work. So this class preallocates only while syncs are small. The format of the file is the same.
 *
 * <p>Derived from the class of Apache Ratis, see the file NOTICE. Owned by the log worker of Ratis.
 */
@ReplacesRatisClass
public class SegmentedRaftLogOutputStream implements Closeable {
    /** A sync of fewer bytes is small. */
    static final int SMALL_SYNC_BYTES = 16 << 10;

    /** Preallocation starts after this many small syncs in a row, so that a small entry between large ones does not start it. */
    static final int SMALL_SYNCS_MIN = 16;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();

    private final File file;
    private final long segmentBytesMax;
    private final long preallocatedBytes;
    private final BufferedWriteChannel out;
    private final CRC32C checksum = new CRC32C();

    private long unsyncedBytes;
    private long smallSyncs;

    /**
     * @param append whether to continue an existing segment, which must end with its last entry
     * @param preallocatedBytes the zeros that are added at a time
     * @param buffer holds entries until they are flushed; no entry may be larger
     */
    public SegmentedRaftLogOutputStream(
            File file, boolean append, long segmentBytesMax, long preallocatedBytes, ByteBuffer buffer)
            throws IOException {
        this.file = file;
        this.segmentBytesMax = segmentBytesMax;
        this.preallocatedBytes = preallocatedBytes;
        out = BufferedWriteChannel.open(file, append, buffer);
        if (!append) {
            out.writeToChannel(SegmentedRaftLogFormat.getHeaderBytebuffer());
            out.flush();
        }
    }

    /** Buffers the length of the entry (a varint), the entry, and a CRC32C of both. */
    public void write(LogEntryProto entry) throws IOException {
        int entryBytes = entry.getSerializedSize();
        int checkedBytes = CodedOutputStream.computeUInt32SizeNoTag(entryBytes) + entryBytes;
        int frameBytes = checkedBytes + Integer.BYTES;
        unsyncedBytes += frameBytes;
        if (smallSyncs >= SMALL_SYNCS_MIN && unsyncedBytes < SMALL_SYNC_BYTES) {
            out.preallocateIfNecessary(frameBytes, (channel, neededBytes) -> preallocate(channel));
        }
        out.writeToBuffer(frameBytes, buffer -> {
            ByteBuffer checked = buffer.slice(buffer.position(), checkedBytes);
            CodedOutputStream encoder = CodedOutputStream.newInstance(checked.duplicate());
            encoder.writeUInt32NoTag(entryBytes);
            entry.writeTo(encoder);
            encoder.flush();
            checksum.reset();
            checksum.update(checked);
            buffer.position(buffer.position() + checkedBytes).putInt((int) checksum.getValue());
        });
    }

    /** Appends zeros without moving the position of the channel. Returns their number. */
    private long preallocate(FileChannel channel) throws IOException {
        long start = channel.size();
        long end = Math.min(start + preallocatedBytes, segmentBytesMax);
        long position = start;
        while (position < end) {
            position += channel.write(ZEROS.slice(0, (int) Math.min(ZEROS.capacity(), end - position)), position);
        }
        return position - start;
    }

    /** All entries are on disk when this returns. */
    public void flush() throws IOException {
        countSync();
        try {
            out.flush();
        } catch (IOException e) {
            throw new IOException("can't write " + file + ": " + e.getMessage(), e);
        }
    }

    /** Writes all entries now, and syncs them on the executor. */
    CompletableFuture<Void> asyncFlush(ExecutorService executor) throws IOException {
        countSync();
        try {
            return out.asyncFlush(executor);
        } catch (IOException e) {
            throw new IOException("can't write " + file + ": " + e.getMessage(), e);
        }
    }

    private void countSync() {
        smallSyncs = unsyncedBytes < SMALL_SYNC_BYTES ? smallSyncs + 1 : 0;
        unsyncedBytes = 0;
    }

    /** Flushes, and cuts off the zeros after the last entry. */
    @Override
    public void close() throws IOException {
        try (out) {
            flush();
        }
    }

    @Override
    public String toString() {
        return file.getName();
    }
}
