package io.stanchion.gateway.link.status;

import io.stanchion.gateway.connection.status.CloseReason;
import java.util.Map;

/**
 * The sums of all links of one protocol since the start of the node.
 *
 * @param open the links that are established now
 * @param closed how many established links have ended, by reason
 * @param failedHandshakes connections that have ended before they were established
 */
public record LinkTotals(
        int open, long pendingBytes, LinkTraffic traffic, Map<CloseReason, Long> closed, long failedHandshakes) {
    public static final LinkTotals NONE = new LinkTotals(0, 0, LinkTraffic.NONE, Map.of(), 0);

    public long slowConsumers() {
        return closed.entrySet().stream()
                .filter(count -> count.getKey().isSlowConsumer())
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    public long staleConnections() {
        return closed.getOrDefault(CloseReason.STALE_CONNECTION, 0L);
    }
}
