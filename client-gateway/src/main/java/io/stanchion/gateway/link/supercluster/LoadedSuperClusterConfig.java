package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.link.DialSettings;
import io.stanchion.gateway.link.DialTls;
import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.RetryPolicy;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.ocsp.OcspPeerKind;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsLoader;
import io.stanchion.gateway.websocket.WebSocketOffer;
import io.stanchion.gateway.wire.Credentials;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A configuration whose certificates have been read. Immutable; a reload replaces it as a whole. */
final class LoadedSuperClusterConfig {
    private static final long CONNECT_TIMEOUT_MILLIS = 1_000;

    private final SuperClusterConfig config;
    private final LinkTimeouts timeouts;
    private final Authenticator authenticator;
    private final Credentials ownLogin;
    private final @Nullable ServerTls tls;
    private final @Nullable DialTls dialTls;
    private final Map<String, Remote> remotes = new LinkedHashMap<>();

    private record Remote(List<LinkUrl> urls, @Nullable DialTls tls) {}

    /**
     * @param serverPingMillis the ping interval of clients
     * @throws IOException with one line that names the setting
     */
    LoadedSuperClusterConfig(SuperClusterConfig config, long serverPingMillis, TlsLoader loader) throws IOException {
        this.config = config;
        this.timeouts = config.timeouts().withPingAtMost(SuperClusterConfig.PING_INTERVAL_MAX_MILLIS, serverPingMillis);
        Password password = Password.of(config.password());
        this.authenticator = config.user().isEmpty() || config.tls().peerNames().areChecked()
                ? Authenticator.OPEN
                : new Authenticator(List.of(User.withPassword(config.user(), password)), "", timeouts.loginMillis());
        this.ownLogin =
                password.isHash() ? Credentials.NONE : new Credentials(config.user(), config.password(), "", "", "");
        this.tls = loader.loadIfOn(config.tls(), "gateway.tls", OcspPeerKind.SERVER);
        this.dialTls = tls == null ? null : DialTls.of(tls);
        OcspPeerSettings rules = TlsLoader.rulesForServers(ServerTls.staplesOf(tls));
        for (RemoteClusterConfig remote : config.remotes()) {
            if (!remote.name().equals(config.name())) {
                RemoteClusterConfig.Tls own = remote.tls();
                DialTls chosen = own == null
                        ? dialTls
                        : DialTls.of(own.files().orPinsOf(config.tls()), own.timeoutMillis())
                                .withPeerCheck(loader.newPeerCheck(
                                        rules, OcspPeerKind.SERVER, own.files().authority()));
                remotes.put(remote.name(), new Remote(remote.urls(), chosen));
            }
        }
    }

    SuperClusterConfig config() {
        return config;
    }

    String name() {
        return config.name();
    }

    LinkTimeouts timeouts() {
        return timeouts;
    }

    Authenticator authenticator() {
        return authenticator;
    }

    @Nullable
    ServerTls tls() {
        return tls;
    }

    /** The other clusters that the configuration names. */
    Set<String> remoteNames() {
        return Collections.unmodifiableSet(remotes.keySet());
    }

    boolean isConfigured(String cluster) {
        return remotes.containsKey(cluster);
    }

    /** Whether this node may have links with the cluster. */
    boolean admits(String cluster) {
        return isConfigured(cluster) || !(config.rejectsUnknown() || cluster.equals(name()));
    }

    /** The login in the URL; otherwise the one that the own port requires, unless only its hash is known. */
    Credentials loginAt(LinkUrl url) {
        return url.credentials().isEmpty() ? ownLogin : url.credentials();
    }

    /** Without URLs for a cluster that is not configured. */
    DialSettings dialSettings(String cluster, RetryPolicy retries) {
        Remote remote = remotes.getOrDefault(cluster, new Remote(List.of(), dialTls));
        return new DialSettings(
                LinkProtocol.SUPER_CLUSTER,
                "gateway \"" + cluster + "\"",
                remote.urls,
                true,
                remote.tls,
                remote.tls != null,
                timeouts,
                CONNECT_TIMEOUT_MILLIS,
                0,
                retries,
                WebSocketOffer.NONE,
                null);
    }
}
