package io.stanchion.node.monitor;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.core.account.Account;
import java.time.Instant;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of the pages of {@link ConnectionPages}, for {@link RecordJsonWriter}. Lists are iterators, so that their elements are made only while the
 * page is below its size limit.
 */
final class ConnectionJson {
    private ConnectionJson() {}

    record Connz(
            String serverId,
            Instant now,
            int numConnections,
            int total,
            int offset,
            int limit,
            Iterator<Connection> connections) {}

    /** @param login null unless the request has {@code auth=1} */
    record Connection(
            long cid,
            String kind,
            String type,
            String ip,
            int port,
            Instant start,
            Instant lastActivity,
            @Nullable Instant stop,
            @Nullable String reason,
            @Nullable String rtt,
            String uptime,
            String idle,
            @JsonUnwrapped Usage usage,
            @JsonUnwrapped @Nullable Login login,
            @JsonInclude(NON_EMPTY) Iterator<String> subscriptionsList,
            @JsonInclude(NON_EMPTY) Iterator<Interest> subscriptionsListDetail) {}

    /** The counters of a connection, and what is known about its client. */
    @JsonInclude(NON_EMPTY)
    record Usage(
            long pendingBytes,
            long inMsgs,
            long outMsgs,
            long inBytes,
            long outBytes,
            long subscriptions,
            String name,
            String mqttClient,
            String lang,
            String version,
            String tlsVersion,
            String tlsCipherSuite) {
        static Usage of(ConnectionStatus connection) {
            return new Usage(
                    connection.pendingBytes(),
                    connection.inMessages(),
                    connection.outMessages(),
                    connection.inBytes(),
                    connection.outBytes(),
                    connection.subscriptions(),
                    connection.name(),
                    connection.mqttClient(),
                    connection.lang(),
                    connection.version(),
                    connection.tlsVersion(),
                    connection.tlsCipherSuite());
        }
    }

    @JsonInclude(NON_EMPTY)
    record Login(String authorizedUser, String account) {
        static Login of(ConnectionStatus connection) {
            return new Login(
                    connection.user(), connection.account().equals(Account.GLOBAL) ? "" : connection.account());
        }
    }

    record Interest(
            String subject,
            @JsonInclude(NON_EMPTY) String qgroup,
            String sid,
            long msgs,
            @JsonInclude(NON_DEFAULT) long max,
            long cid) {}

    record AccountInterest(String account, @JsonUnwrapped Interest interest) {}

    record Subsz(
            String serverId,
            Instant now,
            @JsonUnwrapped SubscriptionCounters counters,
            int total,
            int offset,
            int limit,
            @JsonInclude(NON_EMPTY) Iterator<AccountInterest> subscriptionsList) {}

    record SubscriptionCounters(
            long numSubscriptions,
            long numCache,
            long numInserts,
            long numRemoves,
            long numMatches,
            long cacheHitRate,
            long maxFanout,
            long avgFanout) {
        static SubscriptionCounters of(long subscriptions, GatewayMetrics gateway) {
            long inserts = gateway.subscriptionsTotal();
            return new SubscriptionCounters(subscriptions, 0, inserts, inserts - gateway.subscriptions(), 0, 0, 0, 0);
        }
    }
}
