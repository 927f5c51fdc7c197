package io.stanchion.gateway.connection;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.internal.PlatformDependent;
import io.stanchion.gateway.core.memory.EvictionPolicy;
import io.stanchion.gateway.core.memory.EvictionPolicy.Held;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.util.Collection;
import java.util.function.LongSupplier;

/**
 * Disconnects clients and links when half of the memory for network buffers is in use: slow consumers, and clients that have sent only part of a large
 * message or wait with one. Each such client stays within its own limits, but a few together could exhaust the memory. This node could then
 * not communicate with the other nodes either. The user that holds the most loses connections first, see {@link EvictionPolicy}.
 *
 * <p>Must be run several times per second, and more often under heavy traffic. Runs on several threads choose the same connections.
 */
final class BufferMemoryEvictor implements Runnable {
    /** Most connections below this size need the memory only briefly. They are spared unless their total is large. */
    private static final long LARGE_MIN_BYTES = 256 << 10;

    /** A sixteenth, because a buffer can be several times as large as the bytes that wait in it. */
    private static final int SMALL_SHARE = 16;

    /** With less direct memory, a third is left for the write buffer of the log and for partly used chunks of the allocator. */
    private static final long FULL_DIRECT_BYTES = 512L << 20;

    private final Collection<? extends EvictableSocket> connections;
    private final LongSupplier usedBytes;
    private final long maxBytes;

    /** @param connections all connections with an open socket, including those that are closing */
    BufferMemoryEvictor(Collection<? extends EvictableSocket> connections, LongSupplier usedBytes, long maxBytes) {
        this.connections = connections;
        this.usedBytes = usedBytes;
        this.maxBytes = maxBytes;
    }

    /** Direct memory is not in the {@link MemoryPlan}: all nodes of a JVM share one allocator, and each sees the usage of all. */
    static BufferMemoryEvictor ofNetworkBuffers(Collection<? extends EvictableSocket> connections) {
        long directBytes = PlatformDependent.maxDirectMemory();
        long usableBytes = directBytes < FULL_DIRECT_BYTES ? directBytes / 3 * 2 : directBytes;
        return new BufferMemoryEvictor(connections, PooledByteBufAllocator.DEFAULT::pinnedDirectMemory, usableBytes);
    }

    /**
     * Guards the heap against deliveries that wait for another event loop. Each counts as {@link OutboundBuffer#OVERHEAD_BYTES}, about twice its
     * size, and the guard acts at half of its limit. So the limit is four times the pool.
     */
    static BufferMemoryEvictor ofQueuedDeliveries(
            Collection<? extends EvictableSocket> connections,
            Collection<EventLoopContext> loopContexts,
            MemoryPlan plan) {
        return new BufferMemoryEvictor(
                connections,
                () -> loopContexts.stream()
                                .mapToLong(EventLoopContext::queuedDeliveries)
                                .sum()
                        * OutboundBuffer.OVERHEAD_BYTES,
                4 * plan.bytes(MemoryPool.QUEUED_DELIVERIES));
    }

    /**
     * Disconnects clients until only a quarter of the memory is in use. If the buffers are larger than the bytes that wait in them, each
     * disconnected client is assumed to free more in the same proportion. If that was wrong, the next run continues.
     */
    @Override
    public void run() {
        long used = usedBytes.getAsLong();
        if (used <= maxBytes / 2) {
            return;
        }
        EvictionPolicy<EvictableSocket> holders = new EvictionPolicy<>(connections.stream()
                .map(connection -> new Held<EvictableSocket>(connection.owner(), connection, connection.heldBytes()))
                .filter(held -> held.bytes() > 0)
                .toList());
        long excess = (long) ((used - maxBytes / 4) * Math.min(1, (double) holders.bytes() / used));
        while (excess > 0 && holders.bytes() > 0) {
            boolean sparesSmall = holders.bytes() <= maxBytes / SMALL_SHARE;
            Held<EvictableSocket> next = holders.removeLargest();
            if (sparesSmall && next.bytes() < LARGE_MIN_BYTES) {
                return;
            }
            excess -= next.bytes();
            next.item().releaseMemory();
        }
    }
}
