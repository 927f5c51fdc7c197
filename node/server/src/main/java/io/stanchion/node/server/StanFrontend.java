package io.stanchion.node.server;

import io.stanchion.gateway.stan.partition.PartitionPatterns;

/**
 * How the streaming service reaches its clients: through the NATS server of this node, or through an external NATS server. Any thread may
 * call.
 */
interface StanFrontend extends AutoCloseable {
    /** Starts accepting streaming requests. */
    void start();

    /**
     * This node is ready for clients, and does not wait for an import.
     *
     * @throws ExternalFailureException if another streaming server serves them
     */
    void open() throws InterruptedException;

    /** Whether another streaming server with the ID of this cluster answers the clients. Only for a cluster that serves none. Blocks. */
    boolean hasDuplicateServer() throws InterruptedException;

    /** This node leads, and has applied everything of earlier terms. */
    void onLeaderReady();

    /** This node does not lead, or not any more. */
    void onNotLeader();

    /** A reload has read the channels of {@code store_limits}. They matter here only for a partition among others. */
    void onChannelsListed(PartitionPatterns channels);

    /** False while a partition has not passed its first overlap check. Its configuration may be wrong, so a leader must not apply it. */
    boolean mayBeginTerm();

    /** Why clients are not served although the replica is healthy, in a few words; empty if they are. */
    String notReadyReason();

    /** Whether no answer waits for a client that is just changing its connection. */
    boolean hasAnsweredAll();

    /**
     * Blocks until the clients of a standalone node find the streaming service, unless it waits for an import. Does nothing if no wait is
     * needed.
     */
    void awaitServing() throws InterruptedException;

    @Override
    void close();
}
