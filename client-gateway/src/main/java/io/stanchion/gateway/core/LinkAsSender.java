package io.stanchion.gateway.core;

import io.stanchion.proto.Login;

/**
 * A link to another NATS server, as the sender of all messages that come through it. No link tells which client has published a message, so the
 * rights of the link apply to all clients behind it. Thread-safe.
 */
public interface LinkAsSender extends PublishingClient {
    /**
     * The fencing token of this node as the serving node of the link; 0 if no other node receives the link's requests. The log refuses a request
     * with an outdated epoch. To be called while a message of the link is being delivered, on the same thread.
     */
    long epoch();

    /** Whether another node may have taken over without the knowledge of this one. Services that the log does not fence must not answer then. */
    boolean mayBeReplaced();

    /** The login of the subscribers behind the link. It differs from {@link #login} for {@link Login#ofRemote a remote}. */
    Login subscriberLogin();

    /** Identifies the server behind the link. The value is the same on all nodes, and after a reconnect. */
    int serverKey();

    /**
     * Counts the memory of requests that wait for the log.
     *
     * @param bytes negative for a request that is answered
     * @return the new total of this link
     */
    long addPendingBytes(long bytes);

    /**
     * Counts the memory of refusals that wait for a confirmation of their epoch.
     *
     * @return the new total of all links of this node
     */
    long addRefusalBytes(long bytes);

    /** Runs a task, on any thread, once the other server has read all that this node has sent to it so far, or the link has ended. */
    void afterRoundTrip(Runnable task);
}
