package io.stanchion.node.storage;

import java.io.IOException;

/**
 * The exclusive right to be the active server on a store that several processes share.
 *
 * <p>One thread calls {@link #tryAcquire} until it succeeds, then {@link #prepareStore}, and then opens the node. From the acquisition on,
 * other threads call {@link #verify} and {@link #guardWrite}. A lock is acquired at most once.
 */
public interface StoreLock extends AutoCloseable {
    /**
     * Makes one attempt. Called every 50 ms.
     *
     * @return false if another process has the right
     * @throws IOException if the store is unreachable; the caller logs that and tries again
     */
    boolean tryAcquire() throws IOException, InterruptedException;

    /**
     * Makes the data directory ready to be opened. Called once, when no rival was found. May take long.
     *
     * @throws IOException fails the start
     */
    void prepareStore() throws IOException, InterruptedException;

    /**
     * Checks that this process still has the right, and renews it if it expires. Called every 250 ms; may block.
     *
     * @throws IOException if the right is lost, with the reason. The process must stop without writing anything
     */
    void verify() throws IOException;

    /**
     * Called before each entry is appended to the log, and before it is applied. Must return at once if {@link #verify} has just succeeded.
     *
     * @throws IOException like {@link #verify}
     */
    void guardWrite() throws IOException;

    /** Names the store in messages, without a password: "data directory /var/lib/stanchion". */
    String store();

    /** Releases the right, if this process has it. Called when the node is closed. */
    @Override
    void close() throws IOException;
}
