package io.stanchion.gateway.jetstream;

import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.flow.OutputBacklog;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.limit.Limit;

/**
 * The tasks of one user that wait for the threads {@code jetstream-api}. An event loop reads requests faster than these threads parse them. Without
 * a pause, a flood fills the user's memory with small objects at once, and the garbage collector stops all accounts while it copies them.
 * Thread-safe.
 *
 * <p>Requests that wait for the log or the leader do not count, so a missing leader pauses no client.
 */
record ApiBacklog(FairExecutor worker, Owner user) implements OutputBacklog {
    static final int CONGESTED_TASKS = 256;

    @Override
    public boolean isCongested() {
        return worker.waiting(user.account(), user) >= CONGESTED_TASKS;
    }

    @Override
    public Limit limit() {
        return Limit.API_BACKLOG;
    }

    /** Light clients never wait. If they are many, their requests are refused for lack of memory. */
    @Override
    public boolean isFull() {
        return false;
    }

    /** Links never wait, because they may carry the messages of other accounts. */
    @Override
    public boolean pausesOnlyClients() {
        return true;
    }
}
