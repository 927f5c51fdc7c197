package io.stanchion.gateway.core;

/** A live subscription of this node. {@code close} is idempotent; no new delivery starts after it returns. */
public interface SubscriptionHandle extends AutoCloseable {
    @Override
    void close();
}
