package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;

/** Decodes what a {@link IndexRowWriter} has written. The store has verified the checksum of the value. */
public final class IndexRowReader {
    private final byte[] value;
    private int position;
    private byte[] previousName = IndexRowWriter.NO_NAME;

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
        int prefix = previousName.length == 0 ? 0 : smallNumber();
        int suffix = previousName.length == 0 ? 0 : smallNumber();
        int own = smallNumber();
        byte[] name = new byte[prefix + own + suffix];
        System.arraycopy(previousName, 0, name, 0, prefix);
        System.arraycopy(value, position, name, prefix, own);
        System.arraycopy(previousName, previousName.length - suffix, name, prefix + own, suffix);
        position += own;
        previousName = name;
        return UnsafeByteOperations.unsafeWrap(name);
    }

    int position() {
        return position;
    }

    /** A copy of the bytes that were read since an earlier {@link #position}. */
    byte[] bytesSince(int start) {
        return Arrays.copyOfRange(value, start, position);
    }
}
