package io.stanchion.raftsm.model.row;

import com.google.protobuf.ByteString;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * A 64-bit fingerprint of bytes, made of CRC32 and CRC32C, for which processors have instructions. CRCs are linear, so the result is mixed
 * afterwards: otherwise equal changes in two rows would cancel out in a sum. It detects accidents, not attacks. Owned by the apply thread.
 */
public final class Fingerprint {
    /** Fits into the first-level cache of the processor. */
    private static final int CHUNK_BYTES = 8 << 10;

    private final CRC32 one = new CRC32();
    private final CRC32C other = new CRC32C();
    private final byte[] chunk = new byte[CHUNK_BYTES];

    long of(ChangeSet.Table table, ByteString key, ByteString value) {
        begin();
        add(key);
        add(value);
        return end(stir(((long) key.size() << Byte.SIZE) | table.number()));
    }

    /** Adds a run to a chain. Any run that is missing, repeated, changed or moved changes all later values of the chain. */
    public long next(long chain, long first, int count, long timestampNanos, ByteString records) {
        begin();
        add(records);
        return end(stir(stir(stir(chain + first) + count) + timestampNanos));
    }

    private void begin() {
        one.reset();
        other.reset();
    }

    /** Copies through one reused array, because each checksum would copy a read-only buffer into a new array. */
    private void add(ByteString bytes) {
        for (int start = 0; start < bytes.size(); start += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, bytes.size() - start);
            ByteString part = length == bytes.size() ? bytes : bytes.substring(start, start + length);
            part.copyTo(chunk, 0);
            one.update(chunk, 0, length);
            other.update(chunk, 0, length);
        }
    }

    private long end(long seed) {
        return stir(seed + ((one.getValue() << Integer.SIZE) | other.getValue()));
    }

    /**
     * The finalizer of SplitMix64: each bit of the result depends on each bit of the input, and different inputs give different results.
     */
    private static long stir(long bits) {
        long stirred = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
        stirred = (stirred ^ (stirred >>> 27)) * 0x94d049bb133111ebL;
        return stirred ^ (stirred >>> 31);
    }
}
