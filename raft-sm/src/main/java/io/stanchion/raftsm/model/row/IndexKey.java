package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The key of a row of the index: the ID of its {@link IndexSpace}, its kind, and numbers or a name. Ordered by unsigned bytes. Immutable. */
public final class IndexKey implements Comparable<IndexKey> {
    private static final int KIND_AT = Long.BYTES;

    private final byte[] bytes;

    private IndexKey(byte[] bytes) {
        this.bytes = bytes;
    }

    /** The array must not be changed afterwards. */
    public static IndexKey wrap(byte[] bytes) {
        return new IndexKey(bytes);
    }

    /** The lower bound of all keys of a space. */
    public static IndexKey startOf(long spaceId) {
        return new IndexKey(ByteBuffer.allocate(Long.BYTES).putLong(spaceId).array());
    }

    public static IndexKey of(IndexSpace space, char kind, long... numbers) {
        ByteBuffer key = ByteBuffer.allocate(KIND_AT + 1 + numbers.length * Long.BYTES);
        key.putLong(space.id()).put((byte) kind);
        for (long number : numbers) {
            key.putLong(number);
        }
        return new IndexKey(key.array());
    }

    public static IndexKey of(IndexSpace space, char kind, ByteString name) {
        ByteBuffer key = ByteBuffer.allocate(KIND_AT + 1 + name.size());
        key.putLong(space.id()).put((byte) kind);
        name.copyTo(key);
        return new IndexKey(key.array());
    }

    /** The smallest key after this one. */
    public IndexKey successor() {
        return new IndexKey(Arrays.copyOf(bytes, bytes.length + 1));
    }

    /** The smallest key after all keys that begin with this one. */
    public IndexKey prefixEnd() {
        int length = bytes.length;
        while (bytes[length - 1] == -1) { // ends at the kind, which is a letter
            length--;
        }
        byte[] end = Arrays.copyOf(bytes, length);
        end[length - 1]++;
        return new IndexKey(end);
    }

    byte kind() {
        return bytes[KIND_AT];
    }

    /** The array must not be changed. */
    public byte[] bytes() {
        return bytes;
    }

    @Override
    public int compareTo(IndexKey other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IndexKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
