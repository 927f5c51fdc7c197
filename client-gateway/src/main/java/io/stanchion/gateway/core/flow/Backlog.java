package io.stanchion.gateway.core.flow;

/** Queued output that slows down the {@link Job}s that add to it. Thread-safe. */
public interface Backlog {
    /** Whether heavy publishers must wait. */
    boolean isCongested();

    /** Whether light publishers must wait too, because they are many. Implies {@link #isCongested}. */
    boolean isFull();
}
