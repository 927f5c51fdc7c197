package io.stanchion.node.peer.mesh;

import com.google.protobuf.MessageLite;
import io.stanchion.gateway.core.forwarding.NextHop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one stream to a peer. It holds changes of interest, routed messages and complete frames, in order. Each stream has a new
 * queue, so nothing of an old stream is repeated on the next one. Any thread adds; the thread of the link removes.
 */
final class LinkQueue implements NextHop.Path {
    /** Publishers that can wait are paused when the queue is fuller than this share of its limit. */
    private static final int WRITABLE_SHARE = 8;

    /** Peers send a keep-alive every second. gRPC takes ten seconds to close the connection to one that is frozen or cut off. */
    static final long SILENT_NANOS_MAX = 1_500_000_000L;

    private final Queue<MessageLite> items = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final long bytesMax;
    private final LongSupplier nanoTime;
    private volatile boolean overflown;
    private volatile long heardNanos;

    LinkQueue(long bytesMax, LongSupplier nanoTime) {
        this.bytesMax = bytesMax;
        this.nanoTime = nanoTime;
        this.heardNanos = nanoTime.getAsLong();
    }

    /** A frame of the peer has arrived. */
    void onHeard() {
        heardNanos = nanoTime.getAsLong();
    }

    /**
     * Adds an item. Returns false if the queue is full, and from then on always: after a gap the stream is useless and must be replaced.
     */
    boolean offer(MessageLite item) {
        if (overflown) {
            return false;
        }
        if (bytes.addAndGet(item.getSerializedSize()) > bytesMax) {
            overflown = true;
            return false;
        }
        items.add(item);
        return true;
    }

    /** Deliveries also wait while the peer is silent. If they were sent, they would count as failed and end as dead letters. */
    @Override
    public boolean isWritable() {
        return bytes() < bytesMax / WRITABLE_SHARE && nanoTime.getAsLong() - heardNanos <= SILENT_NANOS_MAX;
    }

    boolean isOverflown() {
        return overflown;
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    @Nullable
    MessageLite peek() {
        return items.peek();
    }

    MessageLite take() {
        MessageLite taken = items.remove();
        bytes.addAndGet(-taken.getSerializedSize());
        return taken;
    }

    long bytes() {
        return bytes.get();
    }
}
