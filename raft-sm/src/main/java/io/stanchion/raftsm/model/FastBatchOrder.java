package io.stanchion.raftsm.model;

import io.stanchion.proto.stream.BatchPosition;
import io.stanchion.raftsm.model.row.RowKeys;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Stops a fast batch at its first message that is not stored. The gateway cannot: later messages are on their way to the log before it learns of
 * a refusal. So the stream remembers the last message of each batch that has passed. An instance serves one run.
 */
final class FastBatchOrder {
    /** Much longer than a message can wait for the log. A batch whose position has expired ends with an error. */
    static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Stream stream;
    private final long nowNanos;

    /** The positions that this run has changed, by batch. */
    private final Map<Long, Long> passed = new TreeMap<>();

    FastBatchOrder(Stream stream, long nowNanos) {
        this.stream = stream;
        this.nowNanos = nowNanos;
    }

    boolean mayStore(BatchPosition message) {
        if (!message.getFollowsUnanswered()) {
            return true;
        }
        Long inRun = passed.get(message.getBatch());
        long last = inRun != null ? inRun : stream.fastBatches().find(idOf(message.getBatch()), WINDOW_NANOS, nowNanos);
        return last == message.getSequence() - 1;
    }

    /** The message is stored, or is a duplicate. */
    void onPassed(BatchPosition message) {
        passed.put(message.getBatch(), message.getSequence());
    }

    void finish() {
        passed.forEach(
                (batch, sequence) -> stream.fastBatches().onStored(idOf(batch), sequence, WINDOW_NANOS, nowNanos));
        stream.count();
        stream.channel().changed();
    }

    private MessageDeduplicationIndex.Candidate idOf(long batch) {
        return stream.fastBatches().candidate(RowKeys.of(batch));
    }
}
