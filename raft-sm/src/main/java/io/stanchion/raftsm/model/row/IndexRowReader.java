package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;

/** Decodes what a {@link IndexRowWriter} has written. The store has verified the checksum of the value. */
public final class IndexRowReader {
    private final byte[] value;
    private int position;

    IndexRowReader(ByteString value) {
        this.value = value.toByteArray();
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

    public long[] ascending() {
        long[] values = new long[smallNumber()];
        long previous = 0;
        for (int i = 0; i < values.length; i++) {
            previous += number();
            values[i] = previous;
        }
        return values;
    }
}
