package io.stanchion.gateway.service;

import org.jspecify.annotations.Nullable;

/** The messages of JetStream consumers that the leader has sent ahead to this node. Thread-safe. */
@FunctionalInterface
public interface PrefetchedDeliveries {
    /**
     * Delivers the message that has waited for this ack, if there is one. The caller still passes the ack on.
     *
     * @return null if no message was delivered
     */
    @Nullable
    Release releaseNext(String bufferKey, long acknowledged);

    /**
     * A delivery from a buffer.
     *
     * @param isLow whether the leader needs the ack at once, because the buffer is nearly empty
     */
    record Release(long bufferNumber, long sequence, boolean isLow) {}

    /** Names the buffer of a consumer. Streams, consumers and the ack inboxes of NATS Streaming have no spaces. */
    static String keyOf(String account, String stream, String consumer) {
        return account + " " + stream + " " + consumer;
    }
}
