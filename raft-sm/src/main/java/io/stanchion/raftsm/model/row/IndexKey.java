package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The key of a row of the index: the ID of its {@link IndexSpace}, its kind, and numbers or a name. Ordered by unsigned bytes. Immutable. */
public final class IndexKey implements Comparable<IndexKey> {
    private static final int KIND_AT = Long.BYTES;

    /** With 31, as in {@link Arrays#hashCode}, many keys of nearby sequences would have the same hash. */
    private static final int HASH_FACTOR = 0x01000193;

    private final byte[] bytes;

    /** Computed on first use; 0 until then. */
    private int hash;

    private IndexKey(byte[] bytes) {
        this.bytes = bytes;
    }

    /** The array must not be changed afterwards. */
    public static IndexKey wrap(byte[] bytes) {
        return new IndexKey(bytes);
    }

    /** The lower bound of all keys of a space. */
    public static IndexKey startOf(long spaceId) {
        byte[] key = new byte[Long.BYTES];
        putLong(key, 0, spaceId);
        return new IndexKey(key);
    }

    public static IndexKey of(IndexSpace space, char kind, long... numbers) {
        byte[] key = allocate(space, kind, numbers.length * Long.BYTES);
        for (int i = 0; i < numbers.length; i++) {
            putLong(key, KIND_AT + 1 + i * Long.BYTES, numbers[i]);
        }
        return new IndexKey(key);
    }

    public static IndexKey of(IndexSpace space, char kind, ByteString name) {
        byte[] key = allocate(space, kind, name.size());
        name.copyTo(key, KIND_AT + 1);
        return new IndexKey(key);
    }

    private static byte[] allocate(IndexSpace space, char kind, int restBytes) {
        byte[] key = new byte[KIND_AT + 1 + restBytes];
        putLong(key, 0, space.id());
        key[KIND_AT] = (byte) kind;
        return key;
    }

    /** Big-endian. Without the C2 compiler, a ByteBuffer for each key is slow. */
    private static void putLong(byte[] key, int at, long number) {
        for (int i = 0; i < Long.BYTES; i++) {
            key[at + i] = (byte) (number >>> (Byte.SIZE * (Long.BYTES - 1 - i)));
        }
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
        int result = hash;
        if (result == 0) {
            for (byte b : bytes) {
                result = HASH_FACTOR * result + b;
            }
            hash = result;
        }
        return result;
    }
}
