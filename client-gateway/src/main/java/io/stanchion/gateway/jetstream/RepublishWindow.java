package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.OutputBacklog;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.limit.Limit;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * The republished messages of one stream that other streams of its account have yet to store. Waiting until the log is no longer saturated would not
 * work: the publishers that are paused for these messages keep it saturated. Thread-safe.
 */
final class RepublishWindow implements PublishOrderBarrier, OutputBacklog {
    private static final int BYTES_MAX = 1 << 20;
    private static final int SATURATED_BYTES_MAX = 64 << 10;

    /** The heap that a message takes in the queue of the log besides its content. */
    private static final int OVERHEAD_BYTES = 512;

    private final Set<String> targets = ConcurrentHashMap.newKeySet();
    private final BooleanSupplier isLogSaturated;
    private final Queue<Integer> unanswered = new ArrayDeque<>(0);
    private long bytes;
    private int presentBytes;

    RepublishWindow(BooleanSupplier isLogSaturated) {
        this.isLogSaturated = isLogSaturated;
    }

    /** To be called before a message is published. */
    synchronized void onPublishing(int contentBytes) {
        presentBytes = OVERHEAD_BYTES + contentBytes;
    }

    Set<String> targets() {
        return targets;
    }

    @Override
    public long connectedNanos() {
        return 0;
    }

    @Override
    public void submit(Runnable publish) {
        Backpressure.onAdded(this, add());
        if (publish instanceof StreamPublication copy) {
            targets.add(copy.channel());
        }
        publish.run();
    }

    private synchronized int add() {
        unanswered.add(presentBytes);
        bytes += presentBytes;
        return presentBytes;
    }

    @Override
    public synchronized void onAnswered() {
        bytes -= unanswered.isEmpty() ? 0 : unanswered.remove();
    }

    @Override
    public void onOvertaken() {}

    synchronized long bytes() {
        return bytes;
    }

    @Override
    public Limit limit() {
        return Limit.SEND_WINDOW;
    }

    @Override
    public boolean isCongested() {
        return bytes() > (isLogSaturated.getAsBoolean() ? SATURATED_BYTES_MAX : BYTES_MAX);
    }

    /** A full backlog would also stop the other streams of the account, for which this one may wait. */
    @Override
    public boolean isFull() {
        return false;
    }
}
