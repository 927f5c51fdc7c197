package io.stanchion.gateway.connection;

/**
 * The limits of one client connection. The defaults are those of nats-server.
 *
 * @param controlLineMaxBytes maximum length of the arguments of an operation, without its name
 * @param payloadMaxBytes maximum message size, including headers
 * @param pendingMaxBytes maximum unwritten output; a client that exceeds it is a slow consumer
 * @param subscriptionsMax 0 means no limit
 * @param subscriptionTokensMax maximum number of tokens in a subscription's subject; 0 means no limit
 * @param pingsOutMax maximum number of unanswered PINGs; at the next interval the connection is stale
 * @param writeDeadlineMillis time within which a write to the socket must complete
 * @param retriesWrites whether that deadline ends the connection only if no byte has left meanwhile; large messages get more time, too
 */
public record ConnectionLimits(
        int controlLineMaxBytes,
        int payloadMaxBytes,
        long pendingMaxBytes,
        int subscriptionsMax,
        int subscriptionTokensMax,
        long pingIntervalMillis,
        int pingsOutMax,
        long writeDeadlineMillis,
        boolean retriesWrites,
        boolean allowsHeaders) {

    /** @throws IllegalArgumentException if {@code payloadMaxBytes} is greater than {@code pendingMaxBytes} */
    public ConnectionLimits {
        if (payloadMaxBytes > pendingMaxBytes) {
            throw new IllegalArgumentException("max_payload must not be greater than max_pending");
        }
    }

    /** With headers, and a strict write deadline. */
    public ConnectionLimits(
            int controlLineMaxBytes,
            int payloadMaxBytes,
            long pendingMaxBytes,
            int subscriptionsMax,
            int subscriptionTokensMax,
            long pingIntervalMillis,
            int pingsOutMax,
            long writeDeadlineMillis) {
        this(
                controlLineMaxBytes,
                payloadMaxBytes,
                pendingMaxBytes,
                subscriptionsMax,
                subscriptionTokensMax,
                pingIntervalMillis,
                pingsOutMax,
                writeDeadlineMillis,
                false,
                true);
    }

    public static ConnectionLimits defaults() {
        return new ConnectionLimits(4096, 1 << 20, 64L << 20, 0, 0, 120_000, 2, 10_000);
    }

    /** The time in which a client must send or read this many bytes of large messages: the write deadline, and a second for each megabyte. */
    long transferMillis(long bytes) {
        return writeDeadlineMillis + ((bytes * 1000) >> 20);
    }

    /** How often a link that has exceeded the time of a client is checked. */
    long linkCheckMillis() {
        return Math.min(writeDeadlineMillis, 1000);
    }

    /** The time for a link while no other account waits for memory: 8 KB per second. A WebSocket frame of 1 MB may be incomplete. */
    long linkTransferMillis(long bytes) {
        return writeDeadlineMillis + (bytes + (1 << 20)) / 8;
    }

    public ConnectionLimits withControlLineMaxBytes(int bytes) {
        return new ConnectionLimits(
                bytes,
                payloadMaxBytes,
                pendingMaxBytes,
                subscriptionsMax,
                subscriptionTokensMax,
                pingIntervalMillis,
                pingsOutMax,
                writeDeadlineMillis,
                retriesWrites,
                allowsHeaders);
    }

    public ConnectionLimits withPayloadMaxBytes(int bytes) {
        return new ConnectionLimits(
                controlLineMaxBytes,
                bytes,
                pendingMaxBytes,
                subscriptionsMax,
                subscriptionTokensMax,
                pingIntervalMillis,
                pingsOutMax,
                writeDeadlineMillis,
                retriesWrites,
                allowsHeaders);
    }

    public ConnectionLimits withPings(long intervalMillis, int outMax) {
        return new ConnectionLimits(
                controlLineMaxBytes,
                payloadMaxBytes,
                pendingMaxBytes,
                subscriptionsMax,
                subscriptionTokensMax,
                intervalMillis,
                outMax,
                writeDeadlineMillis,
                retriesWrites,
                allowsHeaders);
    }

    public ConnectionLimits withWriteDeadlineMillis(long millis) {
        return withWriteDeadline(millis, retriesWrites);
    }

    public ConnectionLimits withWriteDeadline(long millis, boolean retries) {
        return new ConnectionLimits(
                controlLineMaxBytes,
                payloadMaxBytes,
                pendingMaxBytes,
                subscriptionsMax,
                subscriptionTokensMax,
                pingIntervalMillis,
                pingsOutMax,
                millis,
                retries,
                allowsHeaders);
    }
}
