package io.stanchion.node.storage;

import io.stanchion.raftsm.store.LogPosition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;

/** Finds the entries in the content of a {@link LogSegmentFile}, also behind damaged parts. */
final class LogSegmentScanner {
    /** The size of the write buffer of Ratis. */
    private static final int ENTRY_BYTES_MAX = 8 << 20;

    private static final int LENGTH_BYTES_MAX = 4;
    private static final int SECTOR_BYTES = 512;

    /** Protobuf tags of the first two fields of an entry. */
    private static final int TERM_TAG = 1 << 3;

    private static final int INDEX_TAG = 2 << 3;

    /** Of CRC32C, with the lowest bit first. */
    private static final int POLYNOMIAL = 0x82f63b78;

    /** Other damage looks like one flipped bit in this many bytes with a probability of 1 in 8,192. */
    private static final int REPAIRED_BYTES_MAX = 64 << 10;

    private final byte[] bytes;
    private final int written;

    /** An entry that matches its checksum. The offsets are those of its length, of its content, and of the next entry. */
    record Frame(LogPosition position, int begin, int body, int end) {}

    LogSegmentScanner(byte[] bytes) {
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        this.bytes = bytes;
        this.written = end;
    }

    /** The offset from which there are only zeros. */
    int written() {
        return written;
    }

    /** Null if no intact entry begins here. */
    @Nullable
    Frame frameAt(int begin) {
        Frame frame = uncheckedAt(begin);
        return frame != null && syndrome(begin, frame.end) == 0 ? frame : null;
    }

    /** The first intact entry behind the damaged one at this offset; null if there is none. */
    @Nullable
    Frame frameBehind(int damaged, long damagedIndex) {
        for (int begin = damaged + 1; begin < written; begin++) {
            Frame frame = uncheckedAt(begin);
            if (frame != null
                    && frame.position.index() > damagedIndex
                    && frame.position.index() - damagedIndex <= begin - damaged
                    && syndrome(begin, frame.end) == 0) {
                return frame;
            }
        }
        return null;
    }

    /** Whether the unreadable entry at this offset looks like an interrupted write: its end is missing, and no entry follows it. */
    boolean isTornAt(int begin, long index) {
        int end = declaredEnd(begin);
        if (end < 0) {
            return false;
        }
        int lastSector = (end - 1) / SECTOR_BYTES * SECTOR_BYTES;
        boolean lacksEnd = end > bytes.length || written <= Math.max(end - Integer.BYTES, lastSector);
        return lacksEnd && frameBehind(begin, index) == null;
    }

    /**
     * Whether the unreadable entry at this offset was once written as a whole, so that it may have been confirmed. A power failure during a
     * write leaves some of its sectors blank, in any order, but changes no single bit. Like {@link #tryRepair}, this may correct the entry.
     */
    boolean wasCompleteAt(int begin, long index) {
        if (tryRepair(begin, index) != null) {
            return true;
        }
        Frame next = frameBehind(begin, index);
        if (next != null) {
            return !hasBlankSector(begin, next.begin);
        }
        Frame last = uncheckedAt(begin);
        return last != null
                && last.position.index() == index
                && !isTornAt(begin, index)
                && !hasBlankSector(begin, last.end);
    }

    /** The first sector counts from {@code begin} on, because it may have earlier entries. */
    private boolean hasBlankSector(int begin, int end) {
        for (int sector = begin / SECTOR_BYTES * SECTOR_BYTES; sector < end; sector += SECTOR_BYTES) {
            IntStream offsets = IntStream.range(Math.max(sector, begin), Math.min(sector + SECTOR_BYTES, bytes.length));
            if (offsets.allMatch(offset -> bytes[offset] == 0)) {
                return true;
            }
        }
        return false;
    }

    /** Corrects the entry at this offset, in memory, if exactly one of its bits is wrong. Returns null otherwise. */
    @Nullable
    Frame tryRepair(int begin, long index) {
        Frame repaired = tryFlip(begin, declaredEnd(begin));
        if (repaired != null) {
            return repaired;
        }
        Frame next = frameBehind(begin, index); // the wrong bit may be in the length
        if (next != null) {
            return tryFlip(begin, next.begin);
        }
        for (int zeros = 0; repaired == null && zeros < Integer.BYTES; zeros++) { // a checksum may end with zeros
            repaired = tryFlip(begin, written + zeros);
        }
        return repaired;
    }

    private @Nullable Frame tryFlip(int begin, int end) {
        int bit = end - begin > Integer.BYTES && end <= bytes.length ? wrongBit(begin, end) : -1;
        if (bit < 0) {
            return null;
        }
        flip(begin, bit);
        Frame frame = frameAt(begin);
        if (frame == null) {
            flip(begin, bit);
        }
        return frame;
    }

    private void flip(int begin, int bit) {
        bytes[begin + bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
    }

    /** A CRC is linear, so the change that one bit causes depends only on its distance from the end. Returns -1 if no bit fits. */
    private int wrongBit(int begin, int end) {
        int syndrome = syndrome(begin, end);
        int bits = (end - begin - Integer.BYTES) * Byte.SIZE;
        if (Integer.bitCount(syndrome) == 1) { // in the checksum itself
            return bits + Integer.numberOfTrailingZeros(Integer.reverseBytes(syndrome));
        }
        int change = 1;
        for (int bit = bits - 1; bit >= 0; bit--) {
            change = (change >>> 1) ^ ((change & 1) * POLYNOMIAL);
            if (change == syndrome && bit < REPAIRED_BYTES_MAX * Byte.SIZE) {
                return bit;
            }
        }
        return -1;
    }

    /** The bits in which the stored checksum differs from the computed one. */
    private int syndrome(int begin, int end) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, begin, end - begin - Integer.BYTES);
        return (int) crc.getValue() ^ ByteBuffer.wrap(bytes).getInt(end - Integer.BYTES);
    }

    private @Nullable Frame uncheckedAt(int begin) {
        int body = bodyOf(begin);
        int end = declaredEnd(begin);
        if (end < 0 || end > bytes.length || bytes[body] != TERM_TAG) {
            return null;
        }
        try {
            CodedInputStream entry = CodedInputStream.newInstance(bytes, body + 1, end - Integer.BYTES - body - 1);
            long term = entry.readUInt64();
            long index = entry.readTag() == INDEX_TAG ? entry.readUInt64() : 0; // protobuf leaves out a 0
            return new Frame(new LogPosition(term, index), begin, body, end);
        } catch (IOException notAnEntry) {
            return null;
        }
    }

    /** The offset behind the length, which is a varint. */
    private int bodyOf(int begin) {
        int last = begin;
        while (last < bytes.length && last - begin < LENGTH_BYTES_MAX && bytes[last] < 0) {
            last++;
        }
        return last + 1;
    }

    /** Where the entry ends according to its length, which may be behind the end of the file; -1 if no entry has such a length. */
    private int declaredEnd(int begin) {
        int body = bodyOf(begin);
        if (body > written) {
            return body + 1 + Integer.BYTES; // the length itself is incomplete
        }
        long length = 0;
        for (int i = body - 1; i >= begin; i--) {
            length = (length << 7) | (bytes[i] & 0x7f);
        }
        return length == 0 || length > ENTRY_BYTES_MAX ? -1 : body + (int) length + Integer.BYTES;
    }

    LogEntryProto parse(Frame frame) throws IOException {
        return LogEntryProto.parseFrom(
                CodedInputStream.newInstance(bytes, frame.body, frame.end - frame.body - Integer.BYTES));
    }

    void copy(Frame frame, ByteArrayOutputStream target) {
        target.write(bytes, frame.begin, frame.end - frame.begin);
    }
}
