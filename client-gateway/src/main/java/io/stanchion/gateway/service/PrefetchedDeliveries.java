package io.stanchion.gateway.service;

/** The messages of JetStream consumers that the leader has sent ahead to this node. Thread-safe. */
@FunctionalInterface
public interface PrefetchedDeliveries {
    /**
     * Delivers the message that has waited for this ack, if there is one. The caller still passes the ack on.
     *
     * @return whether the ack may wait some milliseconds, because a message was delivered and enough others are left
     */
    boolean releaseNext(String bufferKey, long acknowledged);

    /** Names the buffer of a consumer. Streams, consumers and the ack inboxes of NATS Streaming have no spaces. */
    static String keyOf(String account, String stream, String consumer) {
        return account + " " + stream + " " + consumer;
    }
}
