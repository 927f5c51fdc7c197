package io.stanchion.gateway.jetstream;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairQueue;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.function.Consumer;

/**
 * Limits the API commands that a node has in the log at a time, in total and for each user. A small command can be expensive to apply, so
 * thousands in one entry would delay all clients. Free slots go round-robin to the accounts, and within an account to its users. The commands
 * of a user keep their order, and are charged to that user while they wait. Shared by the threads {@code jetstream-api}.
 */
final class ApiCommandLimiter {
    static final int PER_USER_MAX = 16;
    static final int TOTAL_MAX = 64;

    private final FairQueue<Consumer<Runnable>> waiting =
            new FairQueue<>(new ConcurrencyLimits(TOTAL_MAX, TOTAL_MAX, PER_USER_MAX));
    private final LimitCounters limitCounters;

    ApiCommandLimiter(LimitCounters limitCounters) {
        this.limitCounters = limitCounters;
    }

    /** @param append runs now or later. It receives the task that frees its slot, which must run once */
    synchronized void add(Owner user, Consumer<Runnable> append) {
        waiting.add(user.account(), user, append);
        if (!tryStartNext()) {
            limitCounters.record(
                    Limit.API_COMMANDS,
                    "a change of a stream or consumer waits account={} user={}",
                    user.account(),
                    user.user());
        }
    }

    private synchronized void onEnded(FairQueue<?>.Turn turn) {
        turn.end(0);
        tryStartNext();
    }

    /** Appends with the lock held, which keeps the order. */
    private boolean tryStartNext() {
        var turn = waiting.poll();
        if (turn != null) {
            turn.item().accept(() -> onEnded(turn));
        }
        return turn != null;
    }
}
