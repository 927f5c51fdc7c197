package io.stanchion.gateway.link.route;

import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.util.List;

/**
 * The block {@code cluster} of nats-server, if routes are switched on.
 *
 * @param port 0 or -1 for any free one
 * @param advertise {@code host} or {@code host:port} at which other servers reach this port; empty for the address that they see
 * @param noAdvertise whether clients are not told of other servers, on either side of a route
 * @param user empty if routes need no password
 * @param password plain text or a bcrypt hash
 * @param tls mutual, for accepting and for dialling
 * @param routes the servers that are dialled for ever
 * @param connectRetries how often a server that was learned from others is dialled again
 * @param imports the subjects that this node takes from other servers
 * @param exports the subjects that this node sends to other servers
 */
public record RouteConfig(
        String host,
        int port,
        String advertise,
        boolean noAdvertise,
        String user,
        String password,
        TlsSettings tls,
        List<LinkUrl> routes,
        int connectRetries,
        SubjectRules imports,
        SubjectRules exports,
        LinkTimeouts timeouts) {
    /** For a URL without a port. */
    public static final int DEFAULT_PORT = 6222;

    /** The longest ping interval that routes inherit from the server. */
    public static final long PING_INTERVAL_MAX_MILLIS = 30_000;

    public RouteConfig {
        routes = List.copyOf(routes);
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "RouteConfig[" + host + ":" + port + ", routes=" + routes + "]";
    }
}
