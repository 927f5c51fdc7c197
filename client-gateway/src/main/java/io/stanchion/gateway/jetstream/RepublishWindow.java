package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.OutputBacklog;
import io.stanchion.limit.Limit;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * The republished messages of one stream that other streams have yet to store. Waiting until the log is no longer saturated would not work: the
 * publishers that are paused for these messages keep it saturated. Thread-safe.
 */
final class RepublishWindow implements PublishOrderBarrier, OutputBacklog {
    private static final int BYTES_MAX = 1 << 20;
    private static final int SATURATED_BYTES_MAX = 64 << 10;

    /** The heap that a message takes in the queue of the log besides its content. */
    private static final int OVERHEAD_BYTES = 512;

    private final long streamId;
    private final BooleanSupplier isLogSaturated;
    private final Queue<Integer> unanswered = new ArrayDeque<>(0);
    private long bytes;
    private int presentBytes;

    RepublishWindow(long streamId, BooleanSupplier isLogSaturated) {
        this.streamId = streamId;
        this.isLogSaturated = isLogSaturated;
    }

    /** To be called before a message is published. */
    synchronized void onPublishing(int contentBytes) {
        presentBytes = OVERHEAD_BYTES + contentBytes;
    }

    /** No time, but it makes each stream a publisher of its own in {@link PublisherIds}. So a paused stream does not hold up its own copies. */
    @Override
    public long connectedNanos() {
        return streamId;
    }

    @Override
    public void submit(Runnable publish) {
        Backpressure.onAdded(this, add());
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
