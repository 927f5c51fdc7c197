package io.stanchion.gateway.connection;

/** Changes the connection limits that are fixed while a server runs. */
public final class TestLimits {
    private TestLimits() {}

    public static ConnectionLimits withPendingMaxBytes(ConnectionLimits limits, long bytes) {
        return new ConnectionLimits(
                limits.controlLineMaxBytes(),
                limits.payloadMaxBytes(),
                bytes,
                limits.subscriptionsMax(),
                limits.subscriptionTokensMax(),
                limits.pingIntervalMillis(),
                limits.pingsOutMax(),
                limits.writeDeadlineMillis());
    }

    static ConnectionLimits withSubscriptionsMax(ConnectionLimits limits, int subscriptions, int tokens) {
        return new ConnectionLimits(
                limits.controlLineMaxBytes(),
                limits.payloadMaxBytes(),
                limits.pendingMaxBytes(),
                subscriptions,
                tokens,
                limits.pingIntervalMillis(),
                limits.pingsOutMax(),
                limits.writeDeadlineMillis());
    }
}
