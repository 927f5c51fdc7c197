package io.stanchion.gateway.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Runs actions in order, each when its write is committed. A failed write ends the connection. Owned by the connection's event loop. */
final class OrderedActions {
    static final CompletableFuture<?> NOW = completedFuture(true);

    private final SessionContext context;

    /** Linked, so that it keeps no memory after a burst. The callers limit its size. */
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

    private record Waiting(CompletableFuture<?> write, Runnable action) {}

    OrderedActions(SessionContext context) {
        this.context = context;
    }

    /** @param action must not add another one */
    void add(CompletableFuture<?> write, Runnable action) {
        boolean isFirst = waiting.isEmpty();
        waiting.add(new Waiting(write, action));
        if (isFirst) {
            runDue();
        }
    }

    private void runDue() {
        for (Waiting next = waiting.peek(); next != null; next = waiting.peek()) {
            if (!next.write.isDone() || next.write.isCompletedExceptionally()) {
                context.after(next.write, done -> runDue());
                return;
            }
            waiting.remove().action.run();
        }
    }
}
