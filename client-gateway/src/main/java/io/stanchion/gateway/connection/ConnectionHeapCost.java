package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.security.User.ConnectionType;
import java.util.List;

/** Upper bounds for the heap that a connection takes without its subscriptions. {@code ConnectionHeapCostTest} compares them with the measured heap. */
public final class ConnectionHeapCost {
    /** Includes the longest names that CONNECT can set, and the uncharged bytes of two {@code MemoryBoundedMap}s and of {@code ExpectedReplies}. */
    static final int PLAIN_BYTES = 7 << 10;

    private static final int WEBSOCKET_BYTES = 1 << 10;
    public static final int TLS_BYTES = 17 << 10;

    /** The state and the window of zlib. They are not on the heap, but nothing else would limit them. */
    static final int INFLATER_BYTES = 40 << 10;

    /** The credentials that are being checked, or the HTTP request of a WebSocket. */
    private static final int LOGIN_BYTES = 8 << 10;

    /** The JDK buffers a handshake message of up to 32 KB. */
    private static final int TLS_HANDSHAKE_BYTES = 32 << 10;

    /** Claims can be lists of very short strings. */
    private static final int BYTES_PER_JWT_CHARACTER = 12;

    private static final int RULE_BYTES = 32;

    private ConnectionHeapCost() {}

    static int of(ClientPortSettings port) {
        return PLAIN_BYTES
                + (port.type() == ConnectionType.WEBSOCKET || port.type() == ConnectionType.MQTT_WS
                        ? WEBSOCKET_BYTES
                        : 0)
                + (port.allowsCompression() ? INFLATER_BYTES : 0)
                + (port.tls() == null ? 0 : TLS_BYTES);
    }

    /** What a link over a WebSocket takes in addition. */
    public static int ofWebSocket(boolean isCompressed) {
        return WEBSOCKET_BYTES + (isCompressed ? INFLATER_BYTES : 0);
    }

    static int beforeLogin(ClientPortSettings port) {
        return of(port) + ofLogin(port.tls() != null);
    }

    /** What a connection or link takes in addition until it has logged in. */
    public static int ofLogin(boolean hasTls) {
        return LOGIN_BYTES + (hasTls ? TLS_HANDSHAKE_BYTES : 0);
    }

    /**
     * Connections share the permissions of a user in the configuration. With a JWT each connection has its own, and a second copy after a
     * renewal. A template can make them far larger than the JWT.
     */
    public static long ofJwt(int length, Permissions permissions) {
        return (long) BYTES_PER_JWT_CHARACTER * length + 2 * of(permissions);
    }

    private static long of(Permissions permissions) {
        ChannelPermissions channels = permissions.channels();
        return of(permissions.publish())
                + of(permissions.subscribe())
                + (channels == null ? 0 : of(channels.publish()) + of(channels.subscribe()) + of(channels.clientIds()));
    }

    private static long of(SubjectRules rules) {
        List<SubjectRules.Entry> allow = rules.allow();
        return (allow == null ? 0 : of(allow)) + of(rules.deny());
    }

    private static long of(List<SubjectRules.Entry> entries) {
        long bytes = 0;
        for (SubjectRules.Entry entry : entries) {
            bytes += RULE_BYTES
                    + entry.pattern().heapBytes()
                    + (entry.group() == null ? 0 : entry.group().heapBytes());
        }
        return bytes;
    }
}
