package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One entry of {@code gateway.gateways}.
 *
 * @param urls alternatives: servers of that cluster
 * @param tls null for the TLS settings of the own port
 */
public record RemoteClusterConfig(
        String name, List<LinkUrl> urls, @Nullable Tls tls) {
    public RemoteClusterConfig {
        urls = List.copyOf(urls);
    }

    /** @param timeoutMillis the handshake timeout */
    public record Tls(OutboundTlsSettings files, long timeoutMillis) {}
}
