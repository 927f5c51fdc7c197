package io.stanchion.gateway.core;

/** The connection of a client or leaf node, as the owner of its subscriptions. Compared by identity. Thread-safe. */
public interface SubscriptionOwner {
    /** The same object for all receivers of an account. */
    ImporterResubscribeLimit probation();

    /** Disconnects it as a slow consumer, because its subscriptions to an imported stream hold up the exporter. Idempotent; does not block. */
    void disconnectForFanOut();

    /** True at once after {@link #disconnectForFanOut}. Removing its subscriptions takes longer. */
    boolean isDisconnected();
}
