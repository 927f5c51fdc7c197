package io.stanchion.node.delivery;

import io.stanchion.raftsm.delivery.jetstream.JetStreamSink.BufferHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * The closed prefetch buffers of JetStream consumers whose nodes have not answered yet. They may still deliver a deleted message, so the reply to
 * a deletion waits for them. Owned by the thread {@code leader-term}.
 */
final class PendingRecalls {
    /** A buffer that has missed its recall stops much sooner, see {@link PrefetchBuffers#LEADER_HEARD_NANOS}. */
    private static final long TIMEOUT_NANOS = 1_000_000_000L;

    private final LongSupplier logNanos;

    /** Oldest first. */
    private final Map<BufferHandle, Recall> byBuffer = new LinkedHashMap<>();

    /** No queue is empty. */
    private final Map<StreamKey, Deque<Recall>> byStream = new HashMap<>();

    private record StreamKey(String account, String name) {}

    private static final class Recall {
        final StreamKey stream;
        final long deadlineNanos;

        /** They wait for this recall, and for the earlier ones of its stream. */
        final List<Runnable> tasks = new ArrayList<>(0);

        boolean isEnded;

        Recall(StreamKey stream, long deadlineNanos) {
            this.stream = stream;
            this.deadlineNanos = deadlineNanos;
        }
    }

    PendingRecalls(LongSupplier logNanos) {
        this.logNanos = logNanos;
    }

    void add(BufferHandle buffer, String account, String stream) {
        Recall recall = new Recall(new StreamKey(account, stream), logNanos.getAsLong() + TIMEOUT_NANOS);
        byBuffer.put(buffer, recall);
        byStream.computeIfAbsent(recall.stream, first -> new ArrayDeque<>()).add(recall);
    }

    /** Runs a task when the present recalls of a stream have ended. */
    void await(String account, String stream, Runnable task) {
        Deque<Recall> recalls = byStream.get(new StreamKey(account, stream));
        if (recalls == null) {
            task.run();
        } else {
            recalls.getLast().tasks.add(task);
        }
    }

    void end(BufferHandle buffer) {
        Recall ended = byBuffer.remove(buffer);
        if (ended == null) {
            return; // it has timed out
        }
        ended.isEnded = true;
        Deque<Recall> recalls = Objects.requireNonNull(byStream.get(ended.stream));
        while (!recalls.isEmpty() && recalls.element().isEnded) {
            recalls.remove().tasks.forEach(Runnable::run);
        }
        if (recalls.isEmpty()) {
            byStream.remove(ended.stream);
        }
    }

    void expire(long nowNanos) {
        while (nextDeadline() <= nowNanos) {
            end(byBuffer.keySet().iterator().next());
        }
    }

    /** On the log's clock, or {@link DeadlineQueue#NONE}. */
    long nextDeadline() {
        return byBuffer.isEmpty()
                ? DeadlineQueue.NONE
                : byBuffer.values().iterator().next().deadlineNanos;
    }
}
