package io.stanchion.gateway.link.status;

import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one kind of link, for monitoring.
 *
 * @param name the name of the cluster; empty for leaf nodes
 * @param port the bound port; 0 if there is none
 * @param tls null or off without TLS
 * @param remotes those of the configuration
 */
public record LinkServiceStatus(
        LinkProtocol protocol,
        String name,
        String host,
        int port,
        String advertise,
        long authTimeoutMillis,
        @Nullable TlsSettings tls,
        boolean rejectsUnknown,
        List<Remote> remotes) {

    /**
     * What this node dials.
     *
     * @param name the other cluster of a super-cluster, or this node's account on a leaf link; empty for a route
     * @param urls {@code host:port}, without logins
     */
    public record Remote(String name, List<String> urls, boolean isConnected, boolean hasOcspPeer) {
        public Remote(String name, List<String> urls, boolean isConnected) {
            this(name, urls, isConnected, false);
        }
    }
}
