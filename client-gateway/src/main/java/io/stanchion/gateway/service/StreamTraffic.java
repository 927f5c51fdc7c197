package io.stanchion.gateway.service;

import java.util.concurrent.atomic.LongAdder;

/** The messages of JetStream that were published to this node and delivered by it. A refused publish counts; so does a redelivery. Thread-safe. */
public final class StreamTraffic {
    private final LongAdder messagesIn = new LongAdder();
    private final LongAdder bytesIn = new LongAdder();
    private final LongAdder messagesOut = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LatencyHistogram publishLatency = new LatencyHistogram();

    public void onPublish(int bytes) {
        messagesIn.increment();
        bytesIn.add(bytes);
    }

    public void onStored(long nanosSinceArrival) {
        publishLatency.add(nanosSinceArrival);
    }

    public void onDelivered(int bytes) {
        messagesOut.increment();
        bytesOut.add(bytes);
    }

    public long messagesIn() {
        return messagesIn.sum();
    }

    public long bytesIn() {
        return bytesIn.sum();
    }

    public long messagesOut() {
        return messagesOut.sum();
    }

    public long bytesOut() {
        return bytesOut.sum();
    }

    /** The time from the arrival of a publish until it is stored. */
    public LatencyHistogram publishLatency() {
        return publishLatency;
    }
}
