package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.util.List;

/**
 * The settings of the block {@code gateway}.
 *
 * @param name the name of this cluster
 * @param port 0 or -1 for any free port
 * @param advertise {@code host[:port]} as other clusters reach this node; empty for the address of the port
 * @param user with the password, the login that this port requires. It is also sent to a URL without a login. Empty for none
 * @param password plain text or a bcrypt hash
 * @param tls mutual TLS for this port, and for dialling a cluster that has no TLS settings of its own
 * @param rejectsUnknown whether only the clusters in {@code remotes} are accepted and dialled
 * @param connectRetries how often a discovered cluster is dialled again before it is forgotten
 * @param hasConnectBackoff whether the pause between two attempts doubles
 * @param remotes an entry with the name of this cluster is skipped, so that all clusters can use the same list
 */
public record SuperClusterConfig(
        String name,
        String host,
        int port,
        String advertise,
        String user,
        String password,
        TlsSettings tls,
        LinkTimeouts timeouts,
        boolean rejectsUnknown,
        int connectRetries,
        boolean hasConnectBackoff,
        List<RemoteClusterConfig> remotes) {
    /** The port of a URL that names none. */
    public static final int DEFAULT_PORT = 7222;

    /** The longest ping interval, as in nats-server. */
    public static final long PING_INTERVAL_MAX_MILLIS = 15_000;

    public SuperClusterConfig {
        remotes = List.copyOf(remotes);
    }

    /** Without the login. */
    @Override
    public String toString() {
        return name + " at " + host + ":" + port + " " + remotes;
    }
}
