package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.service.MessageCounters;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The counters of NATS Streaming on this node. The bytes of a message are those of its PubMsg or MsgProto. Thread-safe. */
public final class StanCounters extends MessageCounters {
    private final LongAdder redeliveriesOut = new LongAdder();
    private final LongAdder deadLetters = new LongAdder();
    private final LongAdder discarded = new LongAdder();
    private final LongAdder streamDeadLetters = new LongAdder();
    private final LongAdder refusedDeadLetters = new LongAdder();
    private final LongAdder resentDeadLetters = new LongAdder();
    private volatile boolean isOverlapping;
    private final AtomicReference<@Nullable LargeMessageMemory> deliveryMemory = new AtomicReference<>();

    /** Counts redeliveries, which {@link #onDelivered} counts as well. */
    public void onRedelivered(int messages) {
        redeliveriesOut.add(messages);
    }

    /** A message has reached the delivery limit of a consumer. */
    public void onExhausted(boolean isDeadLetter) {
        (isDeadLetter ? deadLetters : discarded).increment();
    }

    public void onStreamDeadLetter() {
        streamDeadLetters.increment();
    }

    public long streamDeadLetters() {
        return streamDeadLetters.sum();
    }

    /** A dead letter of either protocol could not be stored. */
    public void onDeadLetterRefused() {
        refusedDeadLetters.increment();
    }

    public long refusedDeadLetters() {
        return refusedDeadLetters.sum();
    }

    /** Dead letters of either protocol were sent back. */
    public void onResent(int letters) {
        resentDeadLetters.add(letters);
    }

    public long resentDeadLetters() {
        return resentDeadLetters.sum();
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

    /** Messages that became dead letters. */
    public long deadLetters() {
        return deadLetters.sum();
    }

    /** Messages that reached their delivery limit and were dropped without a dead letter. */
    public long discarded() {
        return discarded.sum();
    }

    public long redeliveriesOut() {
        return redeliveriesOut.sum();
    }
}
