package io.stanchion.gateway.stan.metrics;

import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.service.LatencyHistogram;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Messages published to this node and delivered by it, with the bytes of their PubMsg and MsgProto. A rejected publish counts; so does
 * a redelivery. Thread-safe.
 */
public final class StanCounters {
    private final LongAdder messagesIn = new LongAdder();
    private final LongAdder bytesIn = new LongAdder();
    private final LongAdder messagesOut = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LongAdder redeliveriesOut = new LongAdder();
    private final LongAdder deadLetters = new LongAdder();
    private final LongAdder discarded = new LongAdder();
    private final LongAdder ignoredAcks = new LongAdder();
    private final LatencyHistogram publishLatency = new LatencyHistogram();
    private volatile boolean isOverlapping;
    private final AtomicReference<@Nullable LargeMessageMemory> deliveryMemory = new AtomicReference<>();

    public void onPublish(int bytes) {
        messagesIn.increment();
        bytesIn.add(bytes);
    }

    /** A publish was stored and its PubAck is being sent. */
    public void onStored(long nanosSinceArrival) {
        publishLatency.add(nanosSinceArrival);
    }

    /** Counts redeliveries, which {@link #onDelivered} counts as well. */
    public void onRedelivered(int messages) {
        redeliveriesOut.add(messages);
    }

    public void onDelivered(int messages, long bytes) {
        messagesOut.add(messages);
        bytesOut.add(bytes);
    }

    /** A message has reached the delivery limit of a consumer. */
    public void onExhausted(boolean isDeadLetter) {
        (isDeadLetter ? deadLetters : discarded).increment();
    }

    public void onAcksIgnored(long messages) {
        ignoredAcks.add(messages);
    }

    /** This node leads, and delivers large messages with this memory. */
    public void onTermBegun(LargeMessageMemory memory) {
        deliveryMemory.set(memory);
    }

    /** The next term may have begun already. */
    public void onTermEnded(LargeMessageMemory memory) {
        deliveryMemory.compareAndSet(memory, null);
    }

    /** The memory for the large messages that this node reads from its disk. */
    public LargeMessageMemory.Usage largeDeliveries() {
        LargeMessageMemory memory = deliveryMemory.get();
        return memory == null ? LargeMessageMemory.Usage.NONE : memory.usage();
    }

    public void setOverlapping(boolean isNow) {
        isOverlapping = isNow;
    }

    /** Whether another server claims a channel that is configured for this partition. */
    public boolean isOverlapping() {
        return isOverlapping;
    }

    /** Acks that were not recorded for lack of memory. */
    public long ignoredAcks() {
        return ignoredAcks.sum();
    }

    /** Messages that became dead letters. */
    public long deadLetters() {
        return deadLetters.sum();
    }

    /** Messages that reached their delivery limit and were dropped without a dead letter. */
    public long discarded() {
        return discarded.sum();
    }

    /** Time from the arrival of a publish to its PubAck. */
    public LatencyHistogram publishLatency() {
        return publishLatency;
    }

    public long redeliveriesOut() {
        return redeliveriesOut.sum();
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
}
