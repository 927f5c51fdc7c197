package io.stanchion.node.delivery;

/**
 * Passes the results of proposals, heartbeats and page loads from other threads to the leader thread. Thread-safe, never blocks. Each outstanding
 * operation posts once, and there is at most a handful of them per session and subscription, which bounds the mailbox.
 */
@FunctionalInterface
interface Mailbox {
    void post(Runnable message);
}
