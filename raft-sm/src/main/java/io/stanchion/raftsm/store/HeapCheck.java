package io.stanchion.raftsm.store;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.io.IOException;

/** Checks that the JVM can load the stored state at all, whatever part of the heap the node was given. */
final class HeapCheck {
    /** Leaves a margin above any budget that this node has set itself. */
    private static final int NEEDED_FACTOR = 2;

    private static final int MIB = 1 << 20;

    private HeapCheck() {}

    /**
     * Returns why this node's heap is too small for {@code bytes} of the budget, with the remedy; empty if it is large
     * enough.
     */
    static String problem(long bytes) {
        return problem(bytes, MemoryPlan.ofWholeHeap().totalBytes());
    }

    static String problem(long bytes, long heapBytes) {
        if (bytes <= heapBytes / NEEDED_FACTOR) {
            return "";
        }
        return bytes / MIB + " MB, which is more than half of the heap of this node (" + heapBytes / MIB
                + " MB); set STANCHION_HEAP to "
                + (long) Math.ceil(MemoryPlan.XMX_FACTOR * MemoryPool.REPLICATED_STATE.divisor() * bytes / MIB) + "m";
    }

    /** Fails with a remedy, where reading the rows might fail with an {@link OutOfMemoryError}. */
    static void check(long storedBytes) throws IOException {
        String problem = problem(storedBytes);
        if (!problem.isEmpty()) {
            throw new IOException("the stored sessions, channels and subscriptions need " + problem);
        }
    }
}
