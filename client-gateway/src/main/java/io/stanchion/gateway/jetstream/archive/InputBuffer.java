package io.stanchion.gateway.jetstream.archive;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Arrays;

/**
 * The bytes of an archive that have arrived and are not parsed yet. A read beyond them throws {@link Underflow}. The parser then starts again at
 * the mark when more has arrived, so it must read a whole item before it changes anything. Not thread-safe.
 */
final class InputBuffer {
    private byte[] bytes = {};
    private int position;
    private int mark;
    private int limit;
    private long discarded;

    /** More bytes are needed. */
    static final class Underflow extends Exception {
        private static final long serialVersionUID = 1;

        Underflow() {
            super(null, null, false, false);
        }
    }

    static void refuseIf(boolean condition, String problem) throws IOException {
        if (condition) {
            throw new IOException(problem);
        }
    }

    /** The size of {@link #array} after {@link #extend}. */
    int capacityWith(int more) {
        int needed = available() + more;
        return needed <= bytes.length ? bytes.length : needed + needed / 8;
    }

    /** Adds bytes, which the caller fills in. Returns their offset in {@link #array}. */
    int extend(int more) {
        if (limit + more > bytes.length) {
            byte[] target = capacityWith(more) == bytes.length ? bytes : new byte[capacityWith(more)];
            System.arraycopy(bytes, position, target, 0, available());
            bytes = target;
            discarded += position;
            limit -= position;
            position = 0;
        }
        limit += more;
        return limit - more;
    }

    byte[] array() {
        return bytes;
    }

    int available() {
        return limit - position;
    }

    /** How many bytes were read since the beginning. */
    long offset() {
        return discarded + position;
    }

    void mark() {
        mark = position;
    }

    void reset() {
        position = mark;
    }

    void require(int count) throws Underflow {
        if (count > available()) {
            throw new Underflow();
        }
    }

    /** Returns the offset of the skipped bytes in {@link #array}. */
    int skip(int count) throws Underflow {
        require(count);
        position += count;
        return position - count;
    }

    /** Skips at least one byte, and at most {@code count}. Returns how many. */
    int skipSome(long count) throws Underflow {
        int skipped = (int) Math.min(count, Math.max(1, available()));
        skip(skipped);
        return skipped;
    }

    ByteString read(int count) throws Underflow {
        return ByteString.copyFrom(bytes, skip(count), count);
    }

    byte[] readArray(int count) throws Underflow {
        int start = skip(count);
        return Arrays.copyOfRange(bytes, start, start + count);
    }

    long readLittleEndian(int count) throws Underflow {
        int start = skip(count);
        long value = 0;
        for (int i = count - 1; i >= 0; i--) {
            value = value << Byte.SIZE | Byte.toUnsignedInt(bytes[start + i]);
        }
        return value;
    }

    long readVarint() throws Underflow, IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = bytes[skip(1)];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IOException("a number has more than 64 bits");
    }

    void skipVarints(int count) throws Underflow, IOException {
        for (int i = 0; i < count; i++) {
            readVarint();
        }
    }

    /** @param what names the thing that has this size, for the error */
    static int sizeOf(long size, int bytesMax, String what) throws IOException {
        if (size < 0 || size > bytesMax) {
            throw new IOException(what + " has " + Long.toUnsignedString(size) + " bytes, the limit is " + bytesMax);
        }
        return (int) size;
    }
}
