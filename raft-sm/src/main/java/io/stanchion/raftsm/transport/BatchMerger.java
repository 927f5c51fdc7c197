package io.stanchion.raftsm.transport;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;

/**
 * Group commit across gateways: the leader appends the small batches of busy gateways as one entry. A gateway is <i>busy</i> if it keeps
 * sending its next batch soon after each reply, with messages of several publishers, while other gateways append too. The batch of a busy
 * gateway waits until no other busy gateway is expected.
 * Every other batch ends that wait, and is appended at once. So at most one batch of each gateway waits.
 *
 * <p>Thread-safe. Waiting batches are appended under the monitor, so that the next batch of their gateway cannot pass them. Replies never take
 * the monitor, because Ratis may hold its own locks then.
 */
final class BatchMerger {
    /** Above this size, the bytes of a batch cost more than its entry. */
    static final int BATCH_BYTES_MAX = 32 << 10;

    /** The streak from which a gateway is busy. Sporadic publishers rarely reach it. */
    static final int BUSY_STREAK = 3;

    /** With this streak, a gateway stays busy after one late batch, and not after two. */
    private static final int STREAK_MAX = 2 * BUSY_STREAK;

    /** After a reply, the next batch is expected for twice the time that the entry has taken, and never for longer than this. */
    static final long LINGER_NANOS_MAX = 10_000_000L;

    /** An entry that takes longer ends the streaks of its gateways. So batches that are slow to apply get separate entries. */
    static final long ENTRY_NANOS_MAX = 50_000_000L;

    /** How often waiting batches check whether the other gateways are still expected. */
    static final long CHECK_NANOS = 1_000_000L;

    private final RaftClientAsynchronousProtocol raftLog;
    private final LongSupplier nanoTime;
    private final Executor timer;

    /** The latest appended batch of each gateway whose next batch is expected. */
    private final Map<ClientId, Submission> expected = new HashMap<>();

    private final List<Submission> waiting = new ArrayList<>();
    private boolean isCheckScheduled;
    private boolean isStopped;

    private static final class Submission {
        private final RaftClientRequest request;
        private final long arrivedNanos;
        private final boolean isSmall;
        private final boolean isMergeable;
        private final CompletableFuture<RaftClientReply> reply = new CompletableFuture<>();

        /** How many small batches in a row have arrived in time, each after one that has overlapped. */
        private long streak;

        /** Whether a batch of another gateway was unanswered at the same time. Gateways that take turns must not wait for each other. */
        private boolean hasOverlapped;

        private boolean wasMerged;
        private volatile long expectedUntilNanos;

        /** The time from the append to the reply. */
        private volatile long entryNanos;

        Submission(RaftClientRequest request, long now) {
            this.request = request;
            this.arrivedNanos = now;
            this.isSmall = request.getMessage().size() <= BATCH_BYTES_MAX;
            this.isMergeable = isSmall && MergedRequest.isMergeable(request);
        }

        boolean isBusy() {
            return isMergeable && streak >= BUSY_STREAK;
        }
    }

    /** @param timer runs a task after {@link #CHECK_NANOS} */
    BatchMerger(RaftClientAsynchronousProtocol raftLog, LongSupplier nanoTime, Executor timer) {
        this.raftLog = raftLog;
        this.nanoTime = nanoTime;
        this.timer = timer;
    }

    /** Appends a batch after the earlier ones of its gateway, and returns its own reply. May block while the queue of the log is full. */
    CompletableFuture<RaftClientReply> submit(RaftClientRequest request) {
        Submission batch = new Submission(request, nanoTime.getAsLong());
        if (!tryMerge(batch)) {
            append(List.of(batch)); // outside the monitor, because a large batch takes time to copy and check
        }
        return batch.reply;
    }

    /** To be called before the timer stops. No batch waits from now on, so each one gets the answer of the log. */
    synchronized void stopMerging() {
        isStopped = true;
        appendWaiting();
    }

    private synchronized boolean tryMerge(Submission batch) {
        removeOverdue();
        Submission previous = expected.remove(batch.request.getClientId());
        batch.streak = previous == null ? 0 : nextStreak(batch, previous);
        markOverlaps(batch, expected.values());
        markOverlaps(batch, waiting);
        if (batch.isBusy() && !isStopped) {
            waiting.add(batch);
            appendIfDue();
            return true;
        }
        if (batch.streak > 0 && !waiting.isEmpty()) {
            waiting.add(batch);
            appendWaiting();
            return true;
        }
        appendWaiting();
        expectNext(batch);
        return false;
    }

    /** A gateway that keeps the others waiting for longer than an entry takes costs them more than merging saves. */
    private long nextStreak(Submission batch, Submission previous) {
        if (!batch.isSmall || !previous.reply.isDone() || !previous.hasOverlapped) {
            return 0;
        }
        long awaitedNanos = waiting.isEmpty() ? 0 : batch.arrivedNanos - waiting.get(0).arrivedNanos;
        boolean isLate = previous.wasMerged && awaitedNanos > previous.entryNanos;
        return isLate ? Math.max(0, previous.streak - BUSY_STREAK) : Math.min(STREAK_MAX, previous.streak + 1);
    }

    private static void markOverlaps(Submission batch, Iterable<Submission> others) {
        for (Submission other : others) {
            if (!other.reply.isDone()) {
                other.hasOverlapped = true;
                batch.hasOverlapped = true;
            }
        }
    }

    private void expectNext(Submission appended) {
        appended.expectedUntilNanos = nanoTime.getAsLong() + ENTRY_NANOS_MAX;
        expected.put(appended.request.getClientId(), appended);
    }

    private void removeOverdue() {
        long now = nanoTime.getAsLong();
        expected.values().removeIf(latest -> now - latest.expectedUntilNanos >= 0);
    }

    private void appendIfDue() {
        if (expected.values().stream().noneMatch(Submission::isBusy)) {
            appendWaiting();
        } else if (!isCheckScheduled) {
            timer.execute(this::onTimer);
            isCheckScheduled = true;
        }
    }

    private synchronized void onTimer() {
        isCheckScheduled = false;
        if (!waiting.isEmpty()) {
            removeOverdue();
            appendIfDue();
        }
    }

    private void appendWaiting() {
        if (!waiting.isEmpty()) {
            List<Submission> batches = List.copyOf(waiting);
            waiting.clear();
            for (Submission batch : batches) {
                batch.wasMerged = batches.size() > 1;
                expectNext(batch);
            }
            append(batches);
        }
    }

    private void append(List<Submission> batches) {
        long begunNanos = nanoTime.getAsLong();
        MergedRequest entry =
                new MergedRequest(batches.stream().map(batch -> batch.request).toList());
        var unused = submitEntry(entry).whenComplete((replies, failure) -> {
            long now = nanoTime.getAsLong();
            long entryNanos = now - begunNanos;
            boolean isQuick = replies != null && replies.get(0).isSuccess() && entryNanos < ENTRY_NANOS_MAX;
            for (int i = 0; i < batches.size(); i++) {
                Submission batch = batches.get(i);
                batch.entryNanos = entryNanos;
                batch.expectedUntilNanos = now + (isQuick ? Math.min(LINGER_NANOS_MAX, 2 * entryNanos) : 0);
                if (replies == null) {
                    batch.reply.completeExceptionally(failure);
                } else {
                    batch.reply.complete(replies.get(i));
                }
            }
        });
    }

    private CompletableFuture<List<RaftClientReply>> submitEntry(MergedRequest entry) {
        try {
            return raftLog.submitClientRequestAsync(entry.toRequest()).thenApply(entry::split);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
