package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Varints;
import java.util.Arrays;

/** Encodes the value of an {@link IndexRow} as a series of varints and names. */
public final class IndexRowWriter {
    private byte[] buffer = new byte[256];
    private int length;

    IndexRowWriter() {}

    public IndexRowWriter number(long value) {
        reserve(Varints.BYTES_MAX);
        length = Varints.write(value, buffer, length);
        return this;
    }

    public IndexRowWriter name(ByteString name) {
        number(name.size());
        reserve(name.size());
        name.copyTo(buffer, length);
        length += name.size();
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
        return value;
    }
}
