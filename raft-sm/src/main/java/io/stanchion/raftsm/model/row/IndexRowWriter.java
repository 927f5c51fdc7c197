package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Varints;
import java.util.Arrays;

/** Encodes the value of an {@link IndexRow} as a series of varints and names. */
public final class IndexRowWriter {
    static final byte[] NO_NAME = {};

    private byte[] buffer = new byte[256];
    private int length;

    /** The last name of this value; empty if there is none. */
    private byte[] previous = NO_NAME;

    IndexRowWriter() {}

    public IndexRowWriter number(long value) {
        if (value >>> 7 == 0 && length < buffer.length) {
            buffer[length++] = (byte) value;
        } else {
            reserve(Varints.BYTES_MAX);
            length = Varints.write(value, buffer, length);
        }
        return this;
    }

    /**
     * Leaves out the prefix and the suffix that the name shares with the previous name. After {@code user.17.state}, {@code user.18.state} takes
     * 4 bytes. That matters because each update of a key writes the other subjects of its run again.
     */
    public IndexRowWriter name(ByteString name) {
        byte[] next = name.toByteArray();
        int sharedMax = Math.min(previous.length, next.length);
        int mismatch = Arrays.mismatch(previous, next);
        int prefix = mismatch < 0 ? sharedMax : mismatch;
        int suffix = 0;
        while (prefix + suffix < sharedMax
                && previous[previous.length - 1 - suffix] == next[next.length - 1 - suffix]) {
            suffix++;
        }
        if (previous.length > 0) {
            number(prefix).number(suffix);
        }
        int own = next.length - prefix - suffix;
        number(own).reserve(own);
        System.arraycopy(next, prefix, buffer, length, own);
        length += own;
        previous = next;
        return this;
    }

    /** Adds the beginning of an array, which is encoded already. */
    void bytes(byte[] encoded, int count) {
        reserve(count);
        System.arraycopy(encoded, 0, buffer, length, count);
        length += count;
    }

    private void reserve(int bytes) {
        if (length + bytes > buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * (length + bytes));
        }
    }

    /** Returns the value, and begins the next one. */
    ByteString finish() {
        ByteString value = ByteString.copyFrom(buffer, 0, length);
        length = 0;
        previous = NO_NAME;
        return value;
    }
}
