package io.stanchion.memory;

import io.stanchion.limit.LimitCounters;

/**
 * The memory of one node, and the size of each {@link MemoryPool} in it. The plan is part of the node's configuration, because several nodes
 * may share a JVM. Nodes may have different plans, so apply must not look at one.
 *
 * @param limitCounters where the pools and all other limits of the node report that they have acted
 */
public record MemoryPlan(long totalBytes, LimitCounters limitCounters) {
    /** The ratio of {@code -Xmx} to the heap that the parallel collector reports. */
    public static final double XMX_FACTOR = 9.0 / 8;

    /** In a heap of this size, most queues and caches have their full size. More would not make them faster. */
    public static final long FULL_SIZE_BYTES = 2L << 30;

    /** Read once, because some collectors report another size after each collection. */
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** A message that is larger than its pool is admitted alone, up to this part of the memory. */
    private static final int SPARE_PART = 8;

    /** A plan with new counters. */
    public MemoryPlan(long totalBytes) {
        this(totalBytes, new LimitCounters());
    }

    /** The plan of a node or a tool that has the JVM to itself. */
    public static MemoryPlan ofWholeHeap() {
        return new MemoryPlan(HEAP_BYTES);
    }

    public long bytes(MemoryPool pool) {
        return pool.bytesIn(totalBytes);
    }

    /** The largest {@code max_memory} that this node can hold. */
    public long budgetBytesMax() {
        return totalBytes / 3;
    }

    /**
     * Returns why this node cannot hold a large message at all, with the remedy; empty if it can. The message may have been accepted by another
     * node, or with an earlier configuration.
     */
    public String largeMessageProblem(int bytes) {
        if (bytes <= totalBytes / SPARE_PART) {
            return "";
        }
        int neededMegabytes = ((bytes >> 20) + 1) * MemoryPool.LARGE_FROM_CLIENTS.divisor();
        return "its " + bytes + " bytes are too many for the heap of this node (" + (totalBytes >> 20)
                + " MB); set STANCHION_HEAP to " + neededMegabytes + "m";
    }
}
