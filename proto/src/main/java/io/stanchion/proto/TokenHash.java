package io.stanchion.proto;

import java.util.concurrent.ThreadLocalRandom;

/** The hash of a subject or of one of its tokens. */
public final class TokenHash {
    /** Random in each process, so that clients cannot choose tokens whose hashes collide. */
    private static final int SEED = ThreadLocalRandom.current().nextInt();

    private TokenHash() {}

    /**
     * Hashes the bytes from {@code from} (inclusive) to {@code to} (exclusive). The result differs between processes: never store or send
     * it.
     */
    public static int of(byte[] source, int from, int to) {
        int h = SEED;
        for (int i = from; i < to; i++) {
            h = mix(h, source[i]);
        }
        return h ^ (h >>> 13);
    }

    static int of(char[] source, int from, int to) {
        int h = SEED;
        for (int i = from; i < to; i++) {
            h = mix(h, source[i]);
        }
        return h ^ (h >>> 13);
    }

    private static int mix(int hash, int next) {
        int product = (hash ^ next) * 0x01000193;
        return product ^ (product >>> 15);
    }
}
