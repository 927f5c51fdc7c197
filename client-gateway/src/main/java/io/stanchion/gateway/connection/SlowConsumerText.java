package io.stanchion.gateway.connection;

import io.stanchion.gateway.connection.status.CloseReason;
import java.math.BigDecimal;
import java.util.Optional;

/** The slow consumer log messages. Administrators search their logs for the exact texts of nats-server. */
final class SlowConsumerText {
    private SlowConsumerText() {}

    /** Empty if the client has not exceeded a limit of its own. */
    static Optional<String> of(CloseReason reason, ConnectionLimits limits, OutboundBuffer outbound) {
        return switch (reason) {
            case SLOW_CONSUMER_PENDING_BYTES ->
                Optional.of("Slow Consumer Detected: MaxPending of " + limits.pendingMaxBytes() + " Exceeded");
            case SLOW_CONSUMER_WRITE_DEADLINE ->
                Optional.of("Slow Consumer Detected: WriteDeadline of " + seconds(limits.writeDeadlineMillis())
                        + "s exceeded with " + outbound.pendingChunks() + " chunks of " + outbound.pendingBytes()
                        + " total bytes.");
            case SLOW_CONSUMER_FAN_OUT ->
                Optional.of(
                        "Slow Consumer Detected: its account has more subscriptions or queue groups for imported streams"
                                + " than this node can serve without delaying the exporter; use fewer, or spread them over more nodes");
            default -> Optional.empty();
        };
    }

    private static String seconds(long millis) {
        return BigDecimal.valueOf(millis, 3).stripTrailingZeros().toPlainString();
    }
}
