package io.stanchion.node.calls;

import io.stanchion.proto.jetstream.StanAcks;

/** What a leader does with the acks of NATS Streaming. Thread-safe. */
@FunctionalInterface
public interface StanAckReceiver {
    /**
     * Does not block. Returns false if this node does not lead.
     *
     * @param onCommitted called when the log has the acks; never if the term ends before
     */
    boolean onAcks(String gateway, StanAcks acks, Runnable onCommitted);
}
