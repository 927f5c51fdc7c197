package io.stanchion.gateway.connection;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.PublishOrderBarrier;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the publish order of one connection across a graceful shutdown. A client reconnects within milliseconds, while the stopping
 * node may still hold its last publishes. So the first publish of a new connection waits until the stopping nodes are drained, and a
 * connection to a stopping node reports when it is drained.
 *
 * <p>Owned by the connection's event loop, except for the methods that {@link PublishOrderBarrier} allows on any thread.
 */
final class ReconnectOrderGuard implements PublishOrderBarrier {
    private final EventLoopContext loopContext;
    private final ReconnectCoordinator reconnectCoordinator;
    private final DrainingPublishers drainingPublishers;
    private final long connectedNanos;

    /** Unanswered publishes, plus one while the connection is open. */
    private final AtomicInteger outstanding = new AtomicInteger(1);

    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    /** Null once the connection is closed, so that pending publishes do not retain it. */
    private @Nullable Connection connection;

    private boolean hasPublished;
    private boolean isDraining;

    ReconnectOrderGuard(
            Connection connection,
            EventLoopContext loopContext,
            ReconnectCoordinator reconnectCoordinator,
            DrainingPublishers drainingPublishers) {
        this.connection = connection;
        this.loopContext = loopContext;
        this.reconnectCoordinator = reconnectCoordinator;
        this.drainingPublishers = drainingPublishers;
        this.connectedNanos = reconnectCoordinator.nowNanos();
    }

    @Override
    public long connectedNanos() {
        return connectedNanos;
    }

    @Override
    public void submit(Runnable publish) {
        outstanding.incrementAndGet();
        if (hasPublished) {
            publish.run();
        } else {
            submitFirst(publish);
        }
    }

    private void submitFirst(Runnable publish) {
        hasPublished = true;
        if (isDraining) {
            drainingPublishers.add(drained);
        }
        CompletableFuture<Void> others = reconnectCoordinator.othersDrained();
        if (others.isDone() || connection == null) {
            publish.run();
            return;
        }
        connection.pause();
        var unused = others.thenRun(() -> loopContext.tryExecute(() -> {
            publish.run();
            if (connection != null) {
                connection.resume();
            }
        }));
    }

    @Override
    public void onAnswered() {
        release();
    }

    /** The client has abandoned this connection. If a wrong clock only made it look so, the client reconnects and gets a newer one. */
    @Override
    public void onOvertaken() {
        loopContext.tryExecute(() -> {
            if (connection != null) {
                connection.closeGracefully(CloseReason.STALE_CONNECTION);
            }
        });
    }

    /**
     * The client is being moved to another node. Its input is still read until it closes the connection.
     *
     * @param isWaiting whether a request waits for its turn or for the saturated service. It may be the first publish
     */
    void onDraining(boolean isWaiting) {
        if ((hasPublished || isWaiting) && !isDraining) {
            drainingPublishers.add(drained);
        }
        isDraining = true;
    }

    /** @param isNodeStopping if true, the client may have disconnected on its own in response to a lame duck INFO */
    void onClosed(boolean isNodeStopping) {
        if (isNodeStopping) {
            onDraining(false);
        }
        connection = null;
        release();
    }

    private void release() {
        if (outstanding.decrementAndGet() == 0) {
            drained.complete(null);
        }
    }
}
