package io.stanchion.gateway.connection.status;

import io.stanchion.gateway.security.User.ConnectionType;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The status of one connection, for monitoring.
 *
 * @param stop null while the connection is open
 * @param roundTripNanos 0 if unknown
 * @param name the client name from CONNECT; empty before CONNECT
 * @param user the authenticated user; empty if no login was required
 * @param account the account of the user; empty before the login
 * @param tlsVersion such as 1.3; empty without TLS
 */
public record ConnectionStatus(
        long id,
        ConnectionType type,
        String ip,
        int port,
        Instant start,
        Instant lastActivity,
        @Nullable Instant stop,
        String reason,
        long roundTripNanos,
        long pendingBytes,
        long inMessages,
        long outMessages,
        long inBytes,
        long outBytes,
        long subscriptions,
        String name,
        String lang,
        String version,
        String user,
        String account,
        String tlsVersion,
        String tlsCipherSuite) {
    /** The client ID of an MQTT client, which is also its name; empty for other clients. */
    public String mqttClient() {
        return type.isMqtt() ? name : "";
    }
}
