package io.stanchion.raftsm.store;

import java.io.IOException;

/** Relates the memory budget to the heap of this node, which apply must not look at. */
public final class HeapCheck {
    /** Read once, because some collectors report another size after each collection. */
    public static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    private static final int DEFAULT_DIVISOR = 4;
    private static final int CONFIGURED_DIVISOR = 3;

    /** Leaves a margin above any budget that this node has set itself. */
    private static final int NEEDED_FACTOR = 2;

    /** The parallel collector reports eight ninths of {@code -Xmx}. */
    public static final double XMX_FACTOR = 9.0 / 8;

    private static final int MIB = 1 << 20;

    private HeapCheck() {}

    /**
     * The budget for a node with this heap: a quarter by default, and never more than a third.
     *
     * @param configuredBytes 0 for the default
     */
    public static long budgetBytes(long configuredBytes, long heapBytes) {
        return configuredBytes == 0
                ? heapBytes / DEFAULT_DIVISOR
                : Math.min(configuredBytes, budgetBytesMax(heapBytes));
    }

    /** The largest budget for a node with this heap. */
    public static long budgetBytesMax(long heapBytes) {
        return heapBytes / CONFIGURED_DIVISOR;
    }

    /**
     * Returns why this node's heap is too small for {@code bytes} of the budget, with the remedy; empty if it is large
     * enough.
     */
    static String problem(long bytes) {
        return problem(bytes, HEAP_BYTES);
    }

    static String problem(long bytes, long heapBytes) {
        if (bytes <= heapBytes / NEEDED_FACTOR) {
            return "";
        }
        return bytes / MIB + " MB, which is more than half of the heap of this node (" + heapBytes / MIB
                + " MB); set STANCHION_HEAP to " + (long) Math.ceil(XMX_FACTOR * DEFAULT_DIVISOR * bytes / MIB) + "m";
    }

    /** Fails with a remedy, where reading the rows might fail with an {@link OutOfMemoryError}. */
    static void check(long storedBytes) throws IOException {
        String problem = problem(storedBytes);
        if (!problem.isEmpty()) {
            throw new IOException("the stored sessions, channels and subscriptions need " + problem);
        }
    }
}
