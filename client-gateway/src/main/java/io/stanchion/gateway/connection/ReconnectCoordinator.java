package io.stanchion.gateway.connection;

import java.util.concurrent.CompletableFuture;

/** What a gateway needs from the cluster to keep the order of a publisher that has reconnected. Called on event loops; must not block. */
public interface ReconnectCoordinator {
    /** For a gateway without a cluster. */
    ReconnectCoordinator NONE = new ReconnectCoordinator() {
        @Override
        public long nowNanos() {
            return 0;
        }

        @Override
        public CompletableFuture<Void> othersDrained() {
            return CompletableFuture.completedFuture(null);
        }
    };

    /** Unix nanoseconds on a clock that the nodes agree on; 0 if there is none. */
    long nowNanos();

    /** Completes when the stopping nodes have answered the publishes of all clients that have left them so far, or after a timeout. */
    CompletableFuture<Void> othersDrained();
}
