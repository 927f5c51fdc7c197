package io.stanchion.gateway.stan.partition;

import io.stanchion.gateway.core.Timers;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Requests that wait for their session, in one queue for each client ID, so that other clients do not wait. Limited in bytes. Thread-safe. */
final class HeldRequests {
    /** The heap that a request takes besides its payload, including its reply subject. */
    private static final int REQUEST_BYTES = 768;

    /** The methods are called on any thread, and must not block. */
    interface Request {
        long bytes();

        /** Whether the request needs no {@link #prepare}. Called when the earlier requests of its client are released. */
        boolean isReady();

        /** @param then must be run once, also after a failure */
        void prepare(Runnable then);

        void release();

        /** Frees what the request keeps. May be called during or after {@link #release}. */
        default void drop() {}
    }

    private final Timers timers;
    private final long bytesMax;

    // Changed under the lock of this object. A request stays in its queue until it is released, so that no later one
    // overtakes it.
    private final Map<String, Queue<Request>> queues = new ConcurrentHashMap<>();
    private long bytes;
    private boolean isClosed;

    HeldRequests(Timers timers, long bytesMax) {
        this.bytesMax = bytesMax;
        this.timers = timers;
    }

    boolean hasAny(String clientId) {
        return queues.containsKey(clientId);
    }

    /** Returns false if there is no room; the request is not kept then. */
    boolean tryAdd(String clientId, Request request) {
        boolean isFirst;
        synchronized (this) {
            if (!tryCharge(request.bytes())) {
                return false;
            }
            Queue<Request> queue = queues.computeIfAbsent(clientId, first -> new ArrayDeque<>(1));
            isFirst = queue.isEmpty();
            queue.add(request);
        }
        if (isFirst) {
            releaseFrom(clientId, request);
        }
        return true;
    }

    /** Runs a task that keeps this many bytes after a delay; at once if there is no room. */
    void delay(long millis, long keptBytes, Runnable task) {
        if (!tryCharge(keptBytes)) {
            task.run();
            return;
        }
        timers.schedule(millis, () -> {
            refund(keptBytes);
            task.run();
        });
    }

    /** Drops all requests without a response. Another leader may have stored later ones by now. */
    synchronized void close() {
        isClosed = true;
        queues.values().forEach(queue -> queue.forEach(Request::drop));
        queues.clear();
    }

    private void releaseFrom(String clientId, @Nullable Request first) {
        Request next = first;
        while (next != null && next.isReady()) {
            next = release(clientId, next);
        }
        Request waiting = next;
        if (waiting != null) {
            waiting.prepare(() -> timers.schedule(0, () -> releaseFrom(clientId, release(clientId, waiting))));
        }
    }

    /** Returns the next request of the client; null if there is none. */
    private @Nullable Request release(String clientId, Request request) {
        if (!hasAny(clientId)) {
            return null;
        }
        request.release();
        synchronized (this) {
            Queue<Request> queue = queues.get(clientId);
            if (queue == null) {
                return null;
            }
            refund(queue.remove().bytes());
            if (queue.isEmpty()) {
                queues.remove(clientId);
            }
            return queue.peek();
        }
    }

    /** The last request may exceed the limit, so that a message of any size can wait. */
    private synchronized boolean tryCharge(long added) {
        if (isClosed || bytes >= bytesMax) {
            return false;
        }
        bytes += added + REQUEST_BYTES;
        return true;
    }

    private synchronized void refund(long released) {
        bytes -= released + REQUEST_BYTES;
    }
}
