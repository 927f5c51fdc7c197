package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.util.List;

/**
 * The block {@code leafnodes}.
 *
 * @param listener where this node accepts spokes
 * @param remotes the hubs that this node dials
 * @param isolates whether accepted links are told no subscriptions behind other leaf links
 */
public record LeafConfig(
        Listener listener,
        List<LeafRemoteConfig> remotes,
        long reconnectMillis,
        LinkTimeouts timeouts,
        boolean isolates) {
    public static final int PORT = 7422;
    public static final long RECONNECT_MILLIS = 1_000;
    public static final LeafConfig OFF =
            new LeafConfig(Listener.OFF, List.of(), RECONNECT_MILLIS, LinkTimeouts.DEFAULT, false);

    /**
     * The port for spokes.
     *
     * @param port 0 for none, -1 for any free one
     * @param advertise {@code host} or {@code host:port} that spokes are told instead of the bound address; empty for none
     * @param noAdvertise whether spokes are told no addresses at all
     * @param minVersion the oldest accepted version of a spoke, {@code major.minor.patch}; empty for any
     */
    public record Listener(
            String host,
            int port,
            String advertise,
            boolean noAdvertise,
            TlsSettings tls,
            String minVersion,
            Authorization authorization) {
        public static final Listener OFF =
                new Listener("0.0.0.0", 0, "", false, TlsSettings.OFF, "", Authorization.NONE);

        public boolean isOn() {
            return port != 0;
        }
    }

    /**
     * Who may connect as a spoke.
     *
     * @param users each in its account; if there are none, spokes log in like clients
     * @param account the account of spokes if nobody needs a login; empty for the global account
     */
    public record Authorization(List<User> users, String account, long timeoutMillis) {
        public static final Authorization NONE = new Authorization(List.of(), "", Authenticator.TIMEOUT_MILLIS);
    }

    public boolean isOn() {
        return listener.isOn() || !remotes.isEmpty();
    }

    LinkTimeouts timeouts(long loginMillis) {
        return new LinkTimeouts(
                loginMillis,
                timeouts.pingIntervalMillis(),
                timeouts.pingsMax(),
                timeouts.writeDeadlineMillis(),
                timeouts.retriesWrites());
    }
}
