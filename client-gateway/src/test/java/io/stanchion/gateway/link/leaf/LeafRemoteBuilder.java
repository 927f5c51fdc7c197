package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.status.LeafRole;
import io.stanchion.gateway.websocket.WebSocketOffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the values of a {@link LeafRemoteConfig}, which describes them. Not thread-safe. */
final class LeafRemoteBuilder {
    private final List<LinkUrl> urls;
    private String account = Account.GLOBAL;
    private String credentialsFile = "";
    private String nkeySeed = "";
    private LeafRemoteConfig.@Nullable Tls tls;
    private List<Subject> denyImports = List.of();
    private List<Subject> denyExports = List.of();
    private boolean noRandomize;
    private WebSocketOffer webSocket = WebSocketOffer.NONE;
    private boolean ignoresDiscoveredServers;
    private long firstInfoTimeoutMillis = LeafRemoteConfig.FIRST_INFO_TIMEOUT_MILLIS;
    private long dialTimeoutMillis = LeafRemoteConfig.DIAL_TIMEOUT_MILLIS;

    LeafRemoteBuilder(List<LinkUrl> urls) {
        this.urls = List.copyOf(urls);
    }

    LeafRemoteBuilder account(String account) {
        this.account = account;
        return this;
    }

    LeafRemoteBuilder credentialsFile(String credentialsFile) {
        this.credentialsFile = credentialsFile;
        return this;
    }

    LeafRemoteBuilder nkeySeed(String nkeySeed) {
        this.nkeySeed = nkeySeed;
        return this;
    }

    LeafRemoteBuilder tls(LeafRemoteConfig.@Nullable Tls tls) {
        this.tls = tls;
        return this;
    }

    LeafRemoteBuilder denyImports(List<Subject> denyImports) {
        this.denyImports = denyImports;
        return this;
    }

    LeafRemoteBuilder denyExports(List<Subject> denyExports) {
        this.denyExports = denyExports;
        return this;
    }

    LeafRemoteBuilder noRandomize(boolean noRandomize) {
        this.noRandomize = noRandomize;
        return this;
    }

    LeafRemoteBuilder ignoresDiscoveredServers(boolean ignoresDiscoveredServers) {
        this.ignoresDiscoveredServers = ignoresDiscoveredServers;
        return this;
    }

    LeafRemoteBuilder firstInfoTimeoutMillis(long firstInfoTimeoutMillis) {
        this.firstInfoTimeoutMillis = firstInfoTimeoutMillis;
        return this;
    }

    LeafRemoteBuilder dialTimeoutMillis(long dialTimeoutMillis) {
        this.dialTimeoutMillis = dialTimeoutMillis;
        return this;
    }

    LeafRemoteBuilder webSocket(WebSocketOffer webSocket) {
        this.webSocket = webSocket;
        return this;
    }

    LeafRemoteConfig build() {
        return new LeafRemoteConfig(
                urls,
                account,
                credentialsFile,
                nkeySeed,
                tls,
                denyImports,
                denyExports,
                noRandomize,
                ignoresDiscoveredServers,
                firstInfoTimeoutMillis,
                dialTimeoutMillis,
                webSocket,
                new LeafRole(true, false),
                false,
                null);
    }
}
