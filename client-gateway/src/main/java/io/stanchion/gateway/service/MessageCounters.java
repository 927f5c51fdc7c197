package io.stanchion.gateway.service;

import java.util.concurrent.atomic.LongAdder;

/** The messages of one protocol that were published to this node and delivered by it. A refused publish counts; so does a redelivery. Thread-safe. */
public class MessageCounters {
    private final LongAdder messagesIn = new LongAdder();
    private final LongAdder bytesIn = new LongAdder();
    private final LongAdder messagesOut = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LatencyHistogram publishLatency = new LatencyHistogram();

    public final void onPublish(int bytes) {
        messagesIn.increment();
        bytesIn.add(bytes);
    }

    public final void onStored(long nanosSinceArrival) {
        publishLatency.add(nanosSinceArrival);
    }

    public final void onDelivered(int messages, long bytes) {
        messagesOut.add(messages);
        bytesOut.add(bytes);
    }

    public final long messagesIn() {
        return messagesIn.sum();
    }

    public final long bytesIn() {
        return bytesIn.sum();
    }

    public final long messagesOut() {
        return messagesOut.sum();
    }

    public final long bytesOut() {
        return bytesOut.sum();
    }

    /** The time from the arrival of a publish until it is stored. */
    public final LatencyHistogram publishLatency() {
        return publishLatency;
    }
}
