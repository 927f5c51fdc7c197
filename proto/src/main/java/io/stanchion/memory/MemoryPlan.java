package io.stanchion.memory;

/**
 * The memory of one node, and the size of each {@link MemoryPool} in it. The plan is part of the node's configuration, because several nodes
 * may share a JVM. Nodes may have different plans, so apply must not look at one.
 */
public record MemoryPlan(long totalBytes) {
    /** The ratio of {@code -Xmx} to the heap that the parallel collector reports. */
    public static final double XMX_FACTOR = 9.0 / 8;

    /** Read once, because some collectors report another size after each collection. */
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** A message that is larger than its pool is admitted alone, up to this part of the memory. */
    private static final int SPARE_PART = 8;

    /** The plan of a node or a tool that has the JVM to itself. */
    public static MemoryPlan ofWholeHeap() {
        return new MemoryPlan(HEAP_BYTES);
    }

    public long bytes(MemoryPool pool) {
        return pool.divisor() == 0 ? pool.fixedBytes() : totalBytes / pool.divisor();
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
