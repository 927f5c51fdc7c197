package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.leaf.LeafRemoteConfig;
import io.stanchion.gateway.link.status.LeafRole;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.websocket.WebSocketOffer;
import io.stanchion.node.config.type.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One element of {@code leafnodes.remotes}, as it is written.
 *
 * @param account empty if it is not set
 * @param dialTimeout null for that of the block {@code leafnodes}
 */
record LeafRemoteEntry(
        List<LinkUrl> urls,
        String account,
        String credentialsFile,
        Secret seed,
        @Nullable RemoteTls tls,
        List<Subject> denyImports,
        List<Subject> denyExports,
        boolean noRandomize,
        boolean ignoresDiscoveredServers,
        Duration firstInfoTimeout,
        @Nullable Duration dialTimeout,
        WebSocketOffer webSocket,
        boolean isHub,
        boolean isolates,
        boolean requestsIsolation,
        @Nullable RemoteProxy proxy,
        boolean isDisabled) {

    LeafRemoteConfig build(SettingValues values) {
        TlsSettings ofPort = values.get(LeafSettings.TLS);
        return new LeafRemoteConfig(
                urls,
                account.isEmpty() ? Account.GLOBAL : account,
                credentialsFile,
                seed.value(),
                tls == null
                        ? null
                        : new LeafRemoteConfig.Tls(
                                tls.files().orPinsOf(ofPort), tls.timeout().toMillis(), tls.isFirst(), tls.ocspPeer()),
                denyImports,
                denyExports,
                noRandomize,
                ignoresDiscoveredServers,
                firstInfoTimeout.toMillis(),
                Objects.requireNonNullElse(dialTimeout, values.get(LeafSettings.DIAL_TIMEOUT))
                        .toMillis(),
                webSocket,
                new LeafRole(!isHub, isolates || values.get(LeafSettings.ISOLATE)),
                requestsIsolation,
                proxy == null ? null : proxy.build());
    }
}
