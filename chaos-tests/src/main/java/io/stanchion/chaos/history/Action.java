package io.stanchion.chaos.history;

/** What an {@link Event} is about. */
public enum Action {
    CONNECT,
    PUBLISH,
    SUBSCRIBE,
    /** A message came in. */
    DELIVER,
    /** A subscriber acknowledged a message. The protocol has no reply to that. */
    ACK,
    UNSUBSCRIBE,
    CLOSE,
    /** The connection under a session broke. */
    DISCONNECT,
    /** Another connection event of the client library: a reconnect, or a change of the known servers. */
    CONNECTION_EVENT,
    /** The client library declared a session lost. */
    SESSION_LOST,
    /** A fault was injected or healed. */
    FAULT,
    /** A node was measured. */
    SAMPLE,
    /** The heap of a node was measured after a full garbage collection. */
    HEAP,
    /** The process could not run: the end of a {@link Stall}. */
    STALL,
    /** A JetStream publish. Its PubAck has the sequence. A message with an ID may be sent several times. */
    STREAM_PUBLISH,
    /** A JetStream consumer, which is the party, has delivered a message. */
    STREAM_DELIVER,
    /** A JetStream ack. It is a request if it asks for an answer. */
    STREAM_ACK,
    /** The PubAck of this and the next has the last sequence, and the number of messages as its note. */
    ATOMIC_BATCH,
    FAST_BATCH,
    /** Adds 1 to a counter. The PubAck has the value as its note. */
    INCREMENT,
    /** In this and the next three, the channel is a key, the message is its value, and the sequence is its revision. */
    KV_GET,
    KV_PUT,
    /** A compare-and-set. If the key has another revision than expected, it fails with that revision. */
    KV_UPDATE,
    /** A watch has seen a revision. */
    KV_WATCH,
    /** After the load, a client waits until its JetStream consumers have caught up. */
    DRAIN;

    /** Whether the action belongs to the JetStream workload. */
    public boolean isJetStream() {
        return compareTo(STREAM_PUBLISH) >= 0;
    }
}
