package io.stanchion.gateway.service;

import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cache of decoded names, so that a name that comes with every message is decoded and stored once. Each slot holds one name; another name
 * with the same slot replaces it.
 *
 * <p>Thread-safe without locks: entries are immutable, and a thread that does not see an entry yet decodes the name again.
 */
public final class DecodedNameCache<T> {
    /** Longer names are not cached, so that clients cannot fill the memory with them. */
    static final int LENGTH_MAX = 256;

    private final @Nullable Entry[] slots;
    private final Function<byte[], T> decoder;

    /** @param size a power of two */
    public DecodedNameCache(int size, Function<byte[], T> decoder) {
        this.slots = new Entry[size];
        this.decoder = decoder;
    }

    @SuppressWarnings("unchecked") // only this class stores entries, and Java cannot create a generic array
    public T find(byte[] source, int start, int length) {
        int end = start + length;
        int hash = length;
        for (int i = start; i < end; i++) {
            hash = 31 * hash + source[i];
        }
        int slot = (hash ^ (hash >>> 16)) & (slots.length - 1);
        Entry known = slots[slot];
        if (known != null
                && known.hash == hash
                && Arrays.equals(known.bytes, 0, known.bytes.length, source, start, end)) {
            return (T) known.value;
        }
        byte[] bytes = Arrays.copyOfRange(source, start, end);
        T value = decoder.apply(bytes);
        if (length <= LENGTH_MAX) {
            slots[slot] = new Entry(hash, bytes, value);
        }
        return value;
    }

    private static final class Entry {
        final int hash;
        final byte[] bytes;
        final Object value;

        Entry(int hash, byte[] bytes, Object value) {
            this.hash = hash;
            this.bytes = bytes;
            this.value = value;
        }
    }
}
