package io.stanchion.gateway.connection.status;

import io.stanchion.gateway.core.memory.LargeMessageMemory;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Gateway statistics for monitoring. Thread-safe, but the values are not an atomic snapshot. */
public final class GatewayMetrics {
    private final ConcurrentHashMap.KeySetView<TrafficCounters, Boolean> loops = ConcurrentHashMap.newKeySet();
    private final LongSupplier connections;
    private final LargeMessageMemory largeMessages;

    public GatewayMetrics(LongSupplier connections, LargeMessageMemory largeMessages) {
        this.connections = connections;
        this.largeMessages = largeMessages;
    }

    /** The memory for the large messages that clients send. */
    public LargeMessageMemory.Usage largeMessages() {
        return largeMessages.usage();
    }

    public long connections() {
        return connections.getAsLong();
    }

    /** Accepted since the start. */
    public long connectionsTotal() {
        return sum(loops, traffic -> traffic.connectionsTotal);
    }

    public long subscriptions() {
        return sum(loops, traffic -> traffic.subscriptions);
    }

    public long inMessages() {
        return sum(loops, traffic -> traffic.inMessages);
    }

    public long inBytes() {
        return sum(loops, traffic -> traffic.inBytes);
    }

    public long outMessages() {
        return sum(loops, traffic -> traffic.outMessages);
    }

    public long outBytes() {
        return sum(loops, traffic -> traffic.outBytes);
    }

    /** Made since the start. */
    public long subscriptionsTotal() {
        return sum(loops, traffic -> traffic.subscriptionsTotal);
    }

    public long staleConnections() {
        return sum(loops, traffic -> traffic.staleConnections);
    }

    public long slowConsumers() {
        return sum(loops, traffic -> traffic.slowConsumers);
    }

    public void add(TrafficCounters traffic) {
        loops.add(traffic);
    }

    private static long sum(Collection<TrafficCounters> loops, Function<TrafficCounters, SingleWriterCounter> counter) {
        return loops.stream().mapToLong(traffic -> counter.apply(traffic).get()).sum();
    }
}
