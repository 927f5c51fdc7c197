package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.status.LeafRole;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.websocket.WebSocketOffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A hub that this node dials: one entry of {@code leafnodes.remotes}.
 *
 * @param urls alternatives, of which one is in use at a time. They may contain a user and a password, or a token.
 * @param account the local account that is joined to the hub
 * @param credentialsFile a file with a user JWT and its seed; empty for none
 * @param nkeySeed the seed of an NKey user; empty for none
 * @param tls null without a block {@code tls}; TLS is then used if a URL or the hub asks for it
 * @param denyImports subjects that are not taken from the hub
 * @param denyExports subjects that are not sent to the hub
 */
public record LeafRemoteConfig(
        List<LinkUrl> urls,
        String account,
        String credentialsFile,
        String nkeySeed,
        @Nullable Tls tls,
        List<Subject> denyImports,
        List<Subject> denyExports,
        boolean noRandomize,
        boolean ignoresDiscoveredServers,
        long firstInfoTimeoutMillis,
        long dialTimeoutMillis,
        WebSocketOffer webSocket,
        LeafRole role,
        boolean requestsIsolation,
        @Nullable Proxy proxy) {
    public static final long FIRST_INFO_TIMEOUT_MILLIS = 1_000;
    public static final long DIAL_TIMEOUT_MILLIS = 1_000;

    /** @param isFirst whether the TLS handshake precedes the hub's INFO ({@code handshake_first}) */
    public record Tls(OutboundTlsSettings files, long timeoutMillis, boolean isFirst, OcspPeerSettings ocspPeer) {}

    /**
     * An HTTP proxy.
     *
     * @param url with the scheme {@code http} or {@code https}, and the login
     * @param timeoutMillis 0 for the dial timeout
     */
    public record Proxy(
            LinkUrl url, long timeoutMillis, @Nullable Tls tls) {}

    /** The blocks {@code tls} for the hub and for the proxy. */
    public Stream<Tls> tlsBlocks() {
        return Stream.concat(Stream.ofNullable(tls), Stream.ofNullable(proxy == null ? null : proxy.tls));
    }

    /** Equal on all nodes with this remote. It comes from the configuration, because a hub can claim any name. */
    String id() {
        String name =
                account + urls.stream().map(LinkUrl::addressAndPath).sorted().toList();
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Either all URLs are for WebSockets, or none. */
    boolean isWebSocket() {
        return urls.stream().anyMatch(LinkUrl::isWebSocket);
    }

    /** Whether a hub without TLS must be refused. */
    boolean requiresTls() {
        return tls != null || urls.stream().anyMatch(LinkUrl::isTls);
    }

    /** Without the seed and the logins. */
    @Override
    public String toString() {
        return urls.stream().map(LinkUrl::address).collect(Collectors.joining(",")) + " for account " + account;
    }
}
