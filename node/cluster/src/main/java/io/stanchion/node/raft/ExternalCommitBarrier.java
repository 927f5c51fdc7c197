package io.stanchion.node.raft;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the replies and effects of applied entries until a second store has committed these entries, and then runs them in order.
 * Thread-safe.
 *
 * <p>The queue needs no limit of its own: only a few batches are in flight, and a batch whose reply is held here counts as in flight.
 */
public final class ExternalCommitBarrier implements Executor {
    private final LongSupplier appliedIndex;

    // Guarded by this object
    private final Queue<Held> held = new ArrayDeque<>();
    private long committedIndex = -1;
    private boolean isReleasing;

    private record Held(long index, Runnable task) {}

    /** @param appliedIndex of the last entry that this node has applied */
    public ExternalCommitBarrier(LongSupplier appliedIndex) {
        this.appliedIndex = appliedIndex;
    }

    /** Runs the task when all entries that are applied now are committed in the second store. */
    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            held.add(new Held(appliedIndex.getAsLong(), task));
        }
        release();
    }

    /** The second store has committed all entries up to this one. Their tasks may run on the calling thread. */
    public void onCommitted(long index) {
        synchronized (this) {
            committedIndex = Math.max(committedIndex, index);
        }
        release();
    }

    /** One thread at a time runs tasks, so that they keep their order. */
    private void release() {
        for (Runnable task = tryTake(); task != null; task = tryTake()) {
            try {
                task.run();
            } finally {
                synchronized (this) {
                    isReleasing = false;
                }
            }
        }
    }

    private synchronized @Nullable Runnable tryTake() {
        Held oldest = held.peek();
        if (isReleasing || oldest == null || oldest.index > committedIndex) {
            return null;
        }
        isReleasing = true;
        return held.remove().task;
    }

    /** Returns a submitter whose answers pass this gate. Only for a single node, which applies each entry before it answers. */
    public BatchSubmitter guard(BatchSubmitter submitter) {
        return new BatchSubmitter() {
            @Override
            public CompletableFuture<Answer> submit(ByteString batch) {
                return submitter.submit(batch).thenApplyAsync(answer -> answer, ExternalCommitBarrier.this);
            }

            @Override
            public boolean knowsLeader() {
                return submitter.knowsLeader();
            }
        };
    }
}
