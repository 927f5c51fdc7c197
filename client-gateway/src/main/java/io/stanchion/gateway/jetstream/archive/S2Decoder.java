package io.stanchion.gateway.jetstream.archive;

import static io.stanchion.gateway.jetstream.archive.InputBuffer.refuseIf;
import static io.stanchion.gateway.jetstream.archive.InputBuffer.sizeOf;

import io.stanchion.gateway.jetstream.archive.InputBuffer.Underflow;
import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Decompresses a stream of S2, one frame at a time. S2 is framed Snappy with larger blocks and a code that repeats the last offset, so no Snappy
 * library can read it. Not thread-safe.
 */
final class S2Decoder {
    static final int COMPRESSED = 0;
    static final int UNCOMPRESSED = 1;
    static final int IDENTIFIER = 0xff;
    static final String NAME = "S2sTwO";

    private static final int SKIPPABLE_MIN = 0x80;
    private static final int BLOCK_BYTES_MAX = 4 << 20;
    private static final int FRAME_BYTES_MAX = BLOCK_BYTES_MAX + (64 << 10);
    private static final int INLINE_LITERAL_MAX = 59;
    private static final int INLINE_REPEAT_MAX = 4;
    private static final String DAMAGED = "a compressed block is damaged";

    private final InputBuffer in;
    private final InputBuffer out;
    private final ArchiveReader.Memory memory;
    private boolean hasIdentifier;

    /** What is left of a frame with padding or an index. */
    private int skippedBytes;

    S2Decoder(InputBuffer in, InputBuffer out, ArchiveReader.Memory memory) {
        this.in = in;
        this.out = out;
        this.memory = memory;
    }

    static int checksumOf(byte[] bytes, int start, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, start, length);
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }

    boolean isBetweenFrames() {
        return skippedBytes == 0 && in.available() == 0;
    }

    void readFrame() throws Underflow, IOException {
        if (skippedBytes > 0) {
            skippedBytes -= in.skipSome(skippedBytes);
            return;
        }
        int type = (int) in.readLittleEndian(1);
        int length = (int) in.readLittleEndian(3);
        if (type == IDENTIFIER || !hasIdentifier) {
            boolean isKnown = type == IDENTIFIER
                    && length == NAME.length()
                    && List.of(NAME, "sNaPpY").contains(in.read(length).toStringUtf8());
            refuseIf(!isKnown, "the data is not compressed with S2");
            hasIdentifier = true;
        } else if (type >= SKIPPABLE_MIN) {
            skippedBytes = length;
        } else {
            refuseIf(type > UNCOMPRESSED, DAMAGED);
            in.require(sizeOf(length, FRAME_BYTES_MAX, "a frame"));
            try {
                readBlock(type, in.offset() + length);
            } catch (Underflow e) {
                throw new IOException(DAMAGED, e);
            }
        }
    }

    private void readBlock(int type, long end) throws Underflow, IOException {
        int checksum = (int) in.readLittleEndian(Integer.BYTES);
        int size = sizeOf(type == COMPRESSED ? in.readVarint() : end - in.offset(), BLOCK_BYTES_MAX, "a block");
        memory.reserve((long) in.capacityWith(0) + out.capacityWith(size));
        int start = out.extend(size);
        if (type == COMPRESSED) {
            decompress(start, start + size);
        } else {
            System.arraycopy(in.array(), in.skip(size), out.array(), start, size);
        }
        refuseIf(in.offset() != end || checksum != checksumOf(out.array(), start, size), DAMAGED);
    }

    /** The two lowest bits of a tag select a literal, or a copy with an offset of 11, 16 or 32 bits. */
    private void decompress(int start, int end) throws Underflow, IOException {
        byte[] target = out.array();
        long offset = 0;
        for (int next = start; next < end; ) {
            int tag = (int) in.readLittleEndian(1);
            int kind = tag & 3;
            int code = tag >> 2;
            long length = code + 1L;
            if (kind == 0) {
                length = code <= INLINE_LITERAL_MAX ? length : in.readLittleEndian(code - INLINE_LITERAL_MAX) + 1;
            } else if (kind == 1) {
                long given = (long) (code >> 3) << Byte.SIZE | in.readLittleEndian(1);
                length = 4 + (given == 0 ? readRepeatLength(code & 7) : code & 7);
                offset = given == 0 ? offset : given;
            } else {
                offset = in.readLittleEndian(kind == 2 ? Short.BYTES : Integer.BYTES);
            }
            refuseIf(length > end - next || (kind != 0 && (offset == 0 || offset > next - start)), DAMAGED);
            if (kind == 0) {
                System.arraycopy(in.array(), in.skip((int) length), target, next, (int) length);
            } else {
                for (int i = next; i < next + length; i++) { // a copy may overlap its own output
                    target[i] = target[i - (int) offset];
                }
            }
            next += (int) length;
        }
    }

    private long readRepeatLength(int code) throws Underflow {
        int count = code - INLINE_REPEAT_MAX;
        return count <= 0 ? code : in.readLittleEndian(count) + (count == 1 ? 4 : 1L << (Byte.SIZE * (count - 1)));
    }
}
