package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.util.Arrays;

/** Decodes what a {@link IndexRowWriter} has written. The store has verified the checksum of the value. */
public final class IndexRowReader {
    private final byte[] value;
    private int position;

    IndexRowReader(ByteString value) {
        this(value.toByteArray());
    }

    IndexRowReader(byte[] value) {
        this.value = value;
    }

    public boolean hasMore() {
        return position < value.length;
    }

    public long number() {
        long number = 0;
        for (int shift = 0; ; shift += 7) {
            byte b = value[position++];
            number |= (b & 0x7fL) << shift;
            if (b >= 0) {
                return number;
            }
        }
    }

    public int smallNumber() {
        return Math.toIntExact(number());
    }

    public ByteString name() {
        int length = smallNumber();
        position += length;
        return ByteString.copyFrom(value, position - length, length);
    }

    int position() {
        return position;
    }

    /** A copy of the bytes that were read since an earlier {@link #position}. */
    byte[] bytesSince(int start) {
        return Arrays.copyOfRange(value, start, position);
    }
}
