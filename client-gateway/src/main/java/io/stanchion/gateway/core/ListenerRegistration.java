package io.stanchion.gateway.core;

/** A listener that was added somewhere. */
@FunctionalInterface
public interface ListenerRegistration extends AutoCloseable {
    /** Removes the listener. */
    @Override
    void close();
}
