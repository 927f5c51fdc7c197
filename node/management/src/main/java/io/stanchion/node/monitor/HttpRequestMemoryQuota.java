package io.stanchion.node.monitor;

import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;

/**
 * The memory for requests at the monitoring port. Each connection has enough for an ordinary request, so probes and scrapes never depend on what other
 * clients send. Larger requests share one budget. Owned by the event loop of the monitoring port.
 */
final class HttpRequestMemoryQuota {
    static final long RESERVED_BYTES = 32 << 10;

    private final long sharedBytesMax;
    private final LimitCounters limitCounters;
    private long takenBytes;

    HttpRequestMemoryQuota(MemoryPlan plan) {
        this.sharedBytesMax = plan.bytes(MemoryPool.HTTP_REQUESTS);
        this.limitCounters = plan.limitCounters();
    }

    /** Raises the charge of one connection. Returns false, and changes nothing, if the shared budget is too small for that. */
    boolean tryRaise(long fromBytes, long toBytes) {
        long after = takenBytes + shared(toBytes) - shared(fromBytes);
        if (after > sharedBytesMax) {
            limitCounters.record(Limit.HTTP_MEMORY, "refused a large request to the monitoring port");
            return false;
        }
        takenBytes = after;
        return true;
    }

    /** Called with the charge of a connection that has ended. */
    void release(long bytes) {
        takenBytes -= shared(bytes);
    }

    private static long shared(long bytes) {
        return Math.max(0, bytes - RESERVED_BYTES);
    }
}
