package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.MemoryBoundedMap;
import io.stanchion.gateway.core.memory.MemoryCharge;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The reply subjects to which a client may publish because it has received a message with them ({@code allow_responses}). Owned by the
 * connection's event loop.
 */
final class ResponsePermits {
    private static final int SIZE_MAX = 10_000;
    private static final int ANSWER_BYTES = 32;

    private final MemoryBoundedMap<AllowedReply> open = new MemoryBoundedMap<>(SIZE_MAX, answer -> ANSWER_BYTES);
    private final LongSupplier nanoTime;

    private static final class AllowedReply {
        /** Negative for any number. */
        private int left;

        private final long untilNanos;
        private final boolean endless;

        AllowedReply(int left, long untilNanos, boolean endless) {
            this.left = left;
            this.untilNanos = untilNanos;
            this.endless = endless;
        }

        boolean isExpired(long nowNanos) {
            return !endless && nowNanos - untilNanos >= 0;
        }
    }

    ResponsePermits(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** See {@link MemoryBoundedMap#reset}. */
    void reset(@Nullable MemoryCharge charge) {
        open.reset(charge);
    }

    void clear() {
        open.clear();
    }

    /**
     * @param answersMax maximum number of replies; negative for no limit
     * @param millis time from now until the permit expires; negative for no limit
     */
    void allow(Subject reply, int answersMax, long millis) {
        long now = nanoTime.getAsLong();
        open.removeOldestWhile(answer -> answer.isExpired(now));
        open.putReportingEviction(
                reply, new AllowedReply(answersMax, now + TimeUnit.MILLISECONDS.toNanos(millis), millis < 0));
    }

    /** Counts one reply. Returns false if the client may not reply to this subject. */
    boolean tryTake(Subject reply) {
        AllowedReply answer = open.get(reply);
        if (answer == null) {
            return false;
        }
        boolean isExpired = answer.isExpired(nanoTime.getAsLong());
        if (isExpired || --answer.left == 0) {
            open.remove(reply);
        }
        return !isExpired;
    }
}
