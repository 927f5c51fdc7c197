package io.stanchion.node.raft;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the queued work becomes a batch. Owned by the thread that works for {@link BatchingProposer}, except {@link #isWorthWaking}.
 *
 * <p>An idle gateway sends at once. While a batch is in flight, and while its publishers are awaited ({@link Linger}), a small amount of work
 * stays in the queue and grows. Large messages also stay there while many bytes are in flight, so that other work can pass them.
 */
final class GroupCommit {
    /** A batch with this fraction (a quarter) of the maximum number of items is large, however few bytes they have. */
    private static final int PIPELINED_ITEMS_PART = 4;

    private final BatchSettings settings;
    private final ProposalQueue waiting;
    private final long pipelinedItems;
    private final Linger linger = new Linger();

    /** For each batch in flight, the oldest first. */
    private final Queue<ApplyTimeLimiter.Charges> unanswered = new ArrayDeque<>();

    private long unansweredBytes;

    /** The result of {@link #worthwhileItems} when the working thread became idle. */
    private volatile long wakingItems;

    GroupCommit(BatchSettings settings, ProposalQueue waiting) {
        this.settings = settings;
        this.waiting = waiting;
        this.pipelinedItems = Math.max(1, settings.batchItemsMax() / PIPELINED_ITEMS_PART);
    }

    /** Whether a batch may be due now that an item was queued. Any thread. */
    boolean isWorthWaking() {
        return hasQueued(wakingItems);
    }

    /**
     * The working thread becomes idle. It must check {@link #isDue} once more afterwards, so that no wake-up is lost.
     *
     * @return how long it may stay idle, at most {@code nanosMax}
     */
    long onIdle(long nanosMax, long now) {
        wakingItems = worthwhileItems(now);
        long remaining = linger.remainingNanos(now);
        return remaining == 0 ? nanosMax : Math.min(nanosMax, remaining);
    }

    /** Whether another batch should be sent now, if there is a leader. */
    boolean isDue(long now) {
        return unanswered.size() < settings.batchesInFlightMax()
                && hasQueued(worthwhileItems(now))
                && waiting.isDue(now)
                && peek() != null;
    }

    private boolean hasQueued(long items) {
        return waiting.urgent() >= items || waiting.bytes() >= settings.pipelinedBytesMin();
    }

    /** The number of queued items that are worth a batch, however few bytes they have. */
    private long worthwhileItems(long now) {
        if (!unanswered.isEmpty()) {
            return pipelinedItems;
        }
        return linger.remainingNanos(now) > 0 ? Math.min(pipelinedItems, linger.awaitedItems()) : 0;
    }

    /** Moves queued work into a new batch, which counts as in flight from now on. Requires that a batch {@link #isDue is due}. */
    LogBatch takeBatch(long now) {
        LogBatch batch = new LogBatch();
        ApplyTimeLimiter.Charges charges = new ApplyTimeLimiter.Charges();
        for (ProposalItem item = peek();
                item != null && !batch.isFull(settings) && batch.hasCapacityFor(item, settings);
                item = peek()) {
            batch.add(item);
            charges.add(waiting.remove(now), item, batch.commands());
        }
        linger.end(batch);
        unanswered.add(charges);
        unansweredBytes += batch.bytes();
        return batch;
    }

    private @Nullable ProposalItem peek() {
        return unansweredBytes < settings.inFlightBytesMax() ? waiting.peek() : waiting.peekSmall();
    }

    /** The oldest batch in flight was answered. */
    void onAnswered(LogBatch batch, long now) {
        unansweredBytes -= batch.bytes();
        ApplyTimeLimiter.Charges charges = unanswered.remove();
        charges.pause(batch.pauseMicros(), now);
        charges.release(batch.applyMicros());
        if (unanswered.isEmpty()) {
            linger.begin(batch, waiting, now);
        }
    }
}
