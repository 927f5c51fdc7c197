package io.stanchion.gateway.service;

/** The replicated log, as JetStream uses it. Thread-safe; no call blocks. */
public interface StreamLog extends ReplicatedLog {
    /** Appends one message to a stream, as part of a run. */
    void publish(StreamPublication publication);
}
