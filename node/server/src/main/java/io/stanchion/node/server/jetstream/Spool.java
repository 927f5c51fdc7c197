package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.ValueCipher;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of records in temporary files. It extends the heap, so it is never fsynced, and does not survive its process. No file stays open, because
 * each of thousands of streams may have a spool.
 *
 * <p>A record is stored as its length (4 bytes), its CRC32C (4) and its content. One thread appends, and one thread reads and removes.
 */
final class Spool {
    private static final Logger log = LoggerFactory.getLogger(Spool.class);

    /** Space is freed by segment. The records of one append share a segment, which can therefore be larger. */
    private static final int SEGMENT_BYTES = 8 << 20;

    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final byte[] NO_ASSOCIATED_DATA = {};

    private final SpoolDirectory directory;
    private final Owner owner;

    // Guarded by this.
    private final Deque<Segment> segments = new ArrayDeque<>(0);
    private long bytes;

    private static final class Segment {
        final Path file;

        /** The offset of the first record that was not removed. Owned by the reading thread. */
        long start;

        /** The file can be longer after a failed append. */
        volatile long end;

        Segment(Path file) {
            this.file = file;
        }
    }

    Spool(SpoolDirectory directory, Owner owner) {
        this.directory = directory;
        this.owner = owner;
    }

    boolean hasRoom(long moreBytes) {
        return directory.hasRoom(owner, moreBytes);
    }

    /**
     * Appends all records, or none.
     *
     * @param records at least one
     * @param estimatedBytes their total size
     * @throws IOException also if the account has used up its share of the disk
     */
    synchronized void append(Iterator<ByteString> records, long estimatedBytes) throws IOException {
        if (!hasRoom(estimatedBytes)) {
            throw new IOException("the account has used up its share of the free disk space");
        }
        boolean isNew = segments.isEmpty() || segments.getLast().end >= SEGMENT_BYTES;
        Segment last = isNew ? new Segment(directory.newFile()) : segments.getLast();
        try {
            long end = write(last, records);
            directory.charge(owner, end - last.end);
            bytes += end - last.end;
            last.end = end;
        } catch (IOException e) {
            if (isNew) {
                delete(last);
            }
            throw e;
        }
        if (isNew) {
            segments.add(last);
        }
    }

    /** Returns the offset behind the last record. */
    private long write(Segment segment, Iterator<ByteString> records) throws IOException {
        ValueCipher cipher = directory.cipher();
        try (SeekableByteChannel file = Files.newByteChannel(segment.file, StandardOpenOption.WRITE)) {
            var out = new DataOutputStream(
                    new BufferedOutputStream(Channels.newOutputStream(file.position(segment.end))));
            while (records.hasNext()) {
                byte[] plain = records.next().toByteArray();
                byte[] stored = cipher == null ? plain : cipher.encrypt(plain, NO_ASSOCIATED_DATA);
                out.writeInt(stored.length);
                out.writeInt(checksum(stored));
                out.write(stored);
            }
            out.flush();
            return file.position();
        }
    }

    /** Reads the first records, which must come from one append. Holds no lock meanwhile. */
    List<ByteString> peek(int count) throws IOException {
        Segment first = first();
        ValueCipher cipher = directory.cipher();
        List<ByteString> records = new ArrayList<>(count);
        try (SeekableByteChannel file = Files.newByteChannel(first.file)) {
            var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(first.start))));
            while (records.size() < count) {
                int length = in.readInt();
                int checksum = in.readInt();
                byte[] stored = length > 0 && length < first.end ? in.readNBytes(length) : null;
                if (stored == null || checksum(stored) != checksum) {
                    throw new IOException(first.file + " is corrupt after offset " + first.start);
                }
                records.add(UnsafeByteOperations.unsafeWrap(
                        cipher == null ? stored : cipher.decrypt(ByteBuffer.wrap(stored), NO_ASSOCIATED_DATA)));
            }
        } catch (DecryptionException e) {
            throw new IOException(first.file + " " + e.getMessage(), e);
        }
        return records;
    }

    private synchronized Segment first() {
        return segments.getFirst();
    }

    /** Removes the first records, which must come from one append, and have this size together. */
    synchronized void remove(int count, long contentBytes) {
        long overheadBytes = HEADER_BYTES + (directory.cipher() == null ? 0L : ValueCipher.OVERHEAD);
        long removedBytes = count * overheadBytes + contentBytes;
        Segment first = segments.getFirst();
        first.start += removedBytes;
        bytes -= removedBytes;
        if (first.start == first.end) {
            delete(segments.remove());
        }
    }

    synchronized void clear() {
        segments.forEach(this::delete);
        segments.clear();
        bytes = 0;
    }

    /** The stored size of the records that were not removed. */
    synchronized long bytes() {
        return bytes;
    }

    private void delete(Segment segment) {
        try {
            Files.deleteIfExists(segment.file);
            directory.charge(owner, -segment.end);
        } catch (IOException e) {
            log.warn("a temporary file stays until the next start, because it cannot be deleted: {}", e.toString());
        }
    }

    private static int checksum(byte[] stored) {
        CRC32C crc = new CRC32C();
        crc.update(stored);
        return (int) crc.getValue();
    }
}
