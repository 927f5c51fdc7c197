package io.stanchion.gateway.link;

import java.util.concurrent.ThreadLocalRandom;

/** Decides when a {@link LinkDialler} tries again. Called on {@link LinkContext#control}. */
@FunctionalInterface
public interface RetryPolicy {
    long GIVE_UP = -1;

    /**
     * The delay before the next attempt; negative to give up.
     *
     * @param failures the failed attempts since the last established link; 0 if that link has just ended
     */
    long delayMillis(int failures);

    static RetryPolicy forever(long millis) {
        return failures -> withJitter(millis);
    }

    /** Adds up to a fifth, so that servers that lost their links together do not dial together. */
    static long withJitter(long millis) {
        return millis + ThreadLocalRandom.current().nextLong(millis / 5 + 1);
    }
}
