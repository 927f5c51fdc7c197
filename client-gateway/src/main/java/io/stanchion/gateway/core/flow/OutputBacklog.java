package io.stanchion.gateway.core.flow;

import io.stanchion.limit.Limit;

/** Queued output that slows down the {@link ResumableJob}s that add to it. Thread-safe. */
public interface OutputBacklog {
    /** The name under which its pauses are recorded. */
    Limit limit();

    /** Whether heavy publishers must wait. */
    boolean isCongested();

    /** Whether light publishers must wait too, because they are many. Implies {@link #isCongested}. */
    boolean isFull();

    /** Whether other servers do not wait for it, for example because its receiver has been behind for long. It is not {@link #isFull full} then. */
    default boolean pausesOnlyClients() {
        return false;
    }

    /** If true, one account decides how fast it is read. */
    default boolean isOfLeafLink() {
        return false;
    }
}
