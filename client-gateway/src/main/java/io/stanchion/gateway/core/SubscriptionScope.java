package io.stanchion.gateway.core;

/** Which publishers can reach a subscription. */
public enum SubscriptionScope {
    /** Announced to the other nodes; their publishers reach it. */
    CLUSTER,
    /**
     * Reached only by messages of this node's own clients and links. The streaming service uses it: every node runs the service for its own clients,
     * so a request that also reached other nodes would be answered twice.
     */
    SERVICE,
    /** Like {@link #SERVICE}, for other services of this node. Channel permissions grant no access to them. */
    NODE,
    /** Like {@link #NODE}, for the subjects of a JetStream stream. Their publishers are paused while the log is saturated. */
    STREAM,
    /** Like {@link #NODE}, for the services that an account imports. Requests from routes and from other clusters do not reach them. */
    IMPORT;

    /** Whether the subscriber acts on requests. Such a subscriber gets no message of a {@link ServerSender}. */
    public boolean isService() {
        return this == SERVICE || this == NODE;
    }
}
