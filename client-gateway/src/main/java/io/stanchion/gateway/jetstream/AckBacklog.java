package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.flow.OutputBacklog;
import io.stanchion.limit.Limit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The uncommitted acks that this node has sent for the consumers of one stream. A client that holds a million messages can send scattered acks
 * or NAKs faster than the leader applies them. It must wait, or its acks would exceed the memory for calls and be lost. Thread-safe.
 */
final class AckBacklog implements OutputBacklog {
    /** This many NAKs take about a fifth of a user's memory for calls. Consecutive plain acks count as one. */
    private static final int CONGESTED_ACKS = 16_384;

    private final AtomicInteger acks = new AtomicInteger();

    /** @param more negative when the leader has answered */
    void add(int more) {
        acks.addAndGet(more);
    }

    @Override
    public Limit limit() {
        return Limit.ACK_BACKLOG;
    }

    @Override
    public boolean isCongested() {
        return acks.get() >= CONGESTED_ACKS;
    }

    /** Light clients never wait. */
    @Override
    public boolean isFull() {
        return false;
    }
}
