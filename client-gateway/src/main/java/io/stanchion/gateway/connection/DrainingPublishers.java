package io.stanchion.gateway.connection;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** The publishers that have disconnected, or were asked to, since this node began to shut down. Thread-safe. */
public final class DrainingPublishers {
    private final AtomicReference<CompletableFuture<Void>> drained =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** @param connectionDrained completes when the connection is closed and all its publishes are answered */
    public void add(CompletableFuture<Void> connectionDrained) {
        drained.updateAndGet(earlier -> CompletableFuture.allOf(earlier, connectionDrained));
    }

    /** Completes when the connections that have departed until now are closed, and all their publishes are answered. */
    public CompletableFuture<Void> drained() {
        return Objects.requireNonNull(drained.get()).copy();
    }
}
