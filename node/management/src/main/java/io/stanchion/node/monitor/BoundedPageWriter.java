package io.stanchion.node.monitor;

import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;

/** Collects the text of a page up to a limit. Clients choose the names on a page, and anybody may ask for it. */
final class BoundedPageWriter extends Writer {
    /** A page is in memory several times until it is sent, and each kind of page has a thread of its own. */
    private static final int COPIES = 4;

    private final long bytesMax;
    private final LimitCounters limitCounters;
    private final List<String> parts = new ArrayList<>();
    private long chars;

    /** A single character beyond ASCII may double the size of a string. */
    private int bytesPerChar = 1;

    static final class TooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    BoundedPageWriter(MemoryPlan plan) {
        this.bytesMax = plan.bytes(MemoryPool.MONITORING_PAGES) / COPIES;
        this.limitCounters = plan.limitCounters();
    }

    long bytesMax() {
        return bytesMax;
    }

    /** @throws TooLargeException if the text exceeds {@link #bytesMax} */
    @Override
    public void write(char[] buffer, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            if (buffer[i] > Byte.MAX_VALUE) {
                bytesPerChar = 2;
            }
        }
        chars += length;
        if (chars * bytesPerChar > bytesMax) {
            limitCounters.record(Limit.HTTP_MEMORY, "refused a monitoring page of more than {} bytes", bytesMax);
            throw new TooLargeException();
        }
        parts.add(new String(buffer, offset, length));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return String.join("", parts);
    }
}
