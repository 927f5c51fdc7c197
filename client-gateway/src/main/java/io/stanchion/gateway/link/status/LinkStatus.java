package io.stanchion.gateway.link.status;

import io.stanchion.gateway.link.wire.LinkProtocol;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/**
 * The status of one established link, for monitoring.
 *
 * @param tlsVersion such as 1.3; empty without TLS
 * @param streaming whether this node serves the streaming clients behind the link: served, standby or rival; empty if that is not known
 * @param accounts sorted by name
 */
public record LinkStatus(
        long id,
        LinkProtocol protocol,
        boolean isDialled,
        boolean isWebSocket,
        String ip,
        int port,
        LinkIdentity identity,
        Instant start,
        Instant lastActivity,
        long roundTripNanos,
        long pendingBytes,
        LinkTraffic traffic,
        String tlsVersion,
        String tlsCipherSuite,
        String streaming,
        List<AccountInterest> accounts) {

    /**
     * The interest that the other server has announced in one account.
     *
     * @param patterns lists it, which may be expensive: {@code subject} or {@code subject queue}
     */
    public record AccountInterest(String account, int count, Supplier<List<String>> patterns) {}

    public long subscriptions() {
        return accounts.stream().mapToLong(AccountInterest::count).sum();
    }
}
