package io.stanchion.raftsm.cipher;

import java.util.Arrays;
import javax.crypto.Mac;

/**
 * A keyed hash for names that must be searchable but not readable. A name has the same hash on every node of a cluster.
 */
public final class NameHash {
    /** Among 2^40 names, the probability of a collision is below 2^-48. */
    private static final int LENGTH = 16;

    /** Reused, because creating one costs more than a hash. */
    @SuppressWarnings("ThreadLocalUsage") // each database has its own key
    private final ThreadLocal<Mac> macs;

    NameHash(byte[] key) {
        macs = ThreadLocal.withInitial(() -> DataKey.mac(key));
    }

    public byte[] of(byte[] name) {
        return Arrays.copyOf(macs.get().doFinal(name), LENGTH);
    }
}
