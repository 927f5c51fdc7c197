package io.stanchion.node.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * Delays the next batch until the publishers of the answered one have published again. Owned by the thread that works for {@link
 * BatchingProposer}.
 *
 * <p>Publishers that wait for each PubAck would otherwise form two groups, one in flight and one queued. Each message would take two round
 * trips, in a batch of half the size. A single publisher is never delayed. If the publishers do not come back in time, lingering is
 * suspended for more and more batches.
 */
final class Linger {
    /** The delay is at most the round trip of the answered batch, and never more than this. Slower publishers are better off in two groups. */
    static final long NANOS_MAX = 10_000_000L;

    static final int BACKOFF_BATCHES_MAX = 127;

    private final List<String> awaited = new ArrayList<>();
    private long awaitedItems;
    private long deadlineNanos;
    private int backoffBatches;
    private int batchesToSkip;

    /** The last batch in flight was answered, and its publishers are about to get their PubAcks. */
    void begin(LogBatch answered, ProposalQueue waiting, long now) {
        if (batchesToSkip > 0) {
            batchesToSkip--;
            return;
        }
        for (String publisher : answered.publishers()) {
            if (!waiting.hasItemsOf(publisher)) {
                awaited.add(publisher);
            }
        }
        awaitedItems = waiting.urgent() + awaited.size();
        deadlineNanos = now + Math.min(NANOS_MAX, answered.ageNanos(now));
        if (awaitedItems == 1) {
            awaited.clear();
        }
    }

    /** The number of queued items that ends the delay. Valid while {@link #remainingNanos} is positive. */
    long awaitedItems() {
        return awaitedItems;
    }

    /** Returns 0 if there is no delay. */
    long remainingNanos(long now) {
        return awaited.isEmpty() ? 0 : Math.max(0, deadlineNanos - now);
    }

    /** The next batch is sent. The delay was useful if more than half of the awaited publishers are in it. */
    void end(LogBatch next) {
        if (awaited.isEmpty()) {
            return;
        }
        long returned = awaited.stream().filter(next.publishers()::contains).count();
        backoffBatches = 2 * returned > awaited.size() ? 0 : Math.min(BACKOFF_BATCHES_MAX, 2 * backoffBatches + 1);
        batchesToSkip = backoffBatches;
        awaited.clear();
    }
}
