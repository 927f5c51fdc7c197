package io.stanchion.gateway.link.route;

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
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsLoader;
import io.stanchion.gateway.websocket.WebSocketOffer;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A configuration whose certificates have been read. Immutable; a reload replaces it as a whole. */
record LoadedRouteConfig(
        RouteConfig config,
        LinkTimeouts timeouts,
        Authenticator authenticator,
        @Nullable ServerTls tls) {
    private static final long CONNECT_TIMEOUT_MILLIS = 1_000;

    /**
     * @param serverPingMillis the ping interval of clients
     * @throws IOException with one line that names the setting
     */
    static LoadedRouteConfig load(RouteConfig config, long serverPingMillis, TlsLoader loader) throws IOException {
        LinkTimeouts timeouts =
                config.timeouts().withPingAtMost(RouteConfig.PING_INTERVAL_MAX_MILLIS, serverPingMillis);
        Authenticator authenticator =
                config.user().isEmpty() || config.tls().peerNames().areChecked()
                        ? Authenticator.OPEN
                        : new Authenticator(
                                List.of(User.withPassword(config.user(), Password.of(config.password()))),
                                "",
                                timeouts.loginMillis());
        return new LoadedRouteConfig(
                config, timeouts, authenticator, loader.loadIfOn(config.tls(), "cluster.tls", OcspPeerKind.SERVER));
    }

    DialSettings dialConfigured(LinkUrl url, RetryPolicy retries) {
        return dialSettings(url, tls == null ? null : DialTls.of(tls), retries);
    }

    /** Gossip names IP addresses, but certificates often have only the host name of a configured URL. */
    DialSettings dialLearned(String address, RetryPolicy retries) {
        LinkUrl url = LinkUrl.parse(address, RouteConfig.DEFAULT_PORT).orElseThrow();
        return dialSettings(withLogin(url), tls == null ? null : DialTls.of(tls).withNameOf(config.routes()), retries);
    }

    /** With TLS, one attempt may be needed to find out which name the certificate has. */
    int learnedRetries() {
        return tls == null ? config.connectRetries() : Math.max(1, config.connectRetries());
    }

    /** All servers of a cluster have one login. If the own port knows only the hash of the password, a configured URL has its text. */
    private LinkUrl withLogin(LinkUrl url) {
        if (!config.user().isEmpty() && !Password.of(config.password()).isHash()) {
            return new LinkUrl(url.scheme(), config.user(), config.password(), url.host(), url.port());
        }
        return config.routes().stream()
                .filter(route -> !route.user().isEmpty())
                .findFirst()
                .map(url::withSchemeAndLoginOf)
                .orElse(url);
    }

    private DialSettings dialSettings(LinkUrl url, @Nullable DialTls dialTls, RetryPolicy retries) {
        return new DialSettings(
                LinkProtocol.ROUTE,
                "the route " + url.address(),
                List.of(url),
                false,
                dialTls,
                dialTls != null,
                timeouts,
                CONNECT_TIMEOUT_MILLIS,
                0,
                retries,
                WebSocketOffer.NONE,
                null);
    }
}
