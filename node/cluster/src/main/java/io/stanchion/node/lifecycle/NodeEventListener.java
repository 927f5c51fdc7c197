package io.stanchion.node.lifecycle;

import java.util.concurrent.CountDownLatch;

/** What a node reports to its process, on any thread. Everything but {@link #reload} must return at once. */
public interface NodeEventListener {
    /** The node has failed and its state cannot be trusted. The process should exit without writing anything. */
    void onFault(String what, Throwable cause);

    /** Another member of the fault-tolerance group is active, so the start waits. */
    default void onStandby() {}

    /** The port for clients has opened. */
    void onOpen(ListenAddresses listeners);

    /**
     * The start has failed, and the started components are being closed. Closing a component may hang.
     *
     * @param closed counted down when all components are closed
     */
    default void onStartFailed(CountDownLatch closed) {}

    /** The node was removed from the cluster and should be stopped. */
    void onRemoved();

    /**
     * The node should be closed and started again in the same process: its data was quarantined, it has a new peer ID, or a downloaded
     * checkpoint has to be installed.
     */
    void onRestart(String reason);

    /**
     * Reloads the configuration at an administrator's request.
     *
     * @return why the reload was rejected; empty if the new settings are in effect
     */
    String reload();
}
