package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.link.DialProxy;
import io.stanchion.gateway.link.DialSettings;
import io.stanchion.gateway.link.DialTls;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkDialler;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.RetryPolicy;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.ocsp.OcspPeerKind;
import io.stanchion.gateway.security.tls.TlsLoader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps this node linked to the hub of one remote. Thread-safe. */
final class HubConnector {
    /** For TLS and the hub's check of the login, which may have to fetch an account. */
    private static final long LOGIN_MILLIS = 5_000;

    private final LinkContext context;
    private final LeafRemoteConfig remote;
    private final Function<String, LoopDetector> loopDetectors;

    /** The end of one link may be reported after the start of the next. */
    private final AtomicInteger establishedLinks = new AtomicInteger();

    /** Whether another node has had a link to the spoke of this remote. */
    private volatile boolean isShared;

    // Guarded by this.
    private DialSettings dialSettings;
    private @Nullable LinkDialler dialler;

    /** A remote whose files have been read. */
    record Settings(LeafRemoteConfig remote, DialSettings dial) {}

    HubConnector(LinkContext context, Settings settings, Function<String, LoopDetector> loopDetectors) {
        this.context = context;
        this.remote = settings.remote();
        this.dialSettings = settings.dial();
        this.loopDetectors = loopDetectors;
    }

    /** @throws IOException if a file of any remote is unusable */
    static List<Settings> loadAll(LeafConfig config, TlsLoader loader) throws IOException {
        List<Settings> loaded = new ArrayList<>();
        for (LeafRemoteConfig remote : config.remotes()) {
            RemoteCredentials.read(remote);
            loaded.add(new Settings(remote, dialSettings(config, remote, loader)));
        }
        return loaded;
    }

    private static DialSettings dialSettings(LeafConfig config, LeafRemoteConfig remote, TlsLoader loader)
            throws IOException {
        LeafRemoteConfig.Tls tls = remote.tls();
        return new DialSettings(
                LinkProtocol.LEAF,
                remote.toString(),
                remote.urls(),
                !remote.noRandomize(),
                tls == null
                        ? null
                        : DialTls.of(tls.files(), tls.timeoutMillis())
                                .withPeerCheck(loader.newPeerCheck(
                                        tls.ocspPeer(),
                                        OcspPeerKind.HUB,
                                        tls.files().authority())),
                remote.isWebSocket() ? remote.requiresTls() : tls != null && tls.isFirst(),
                config.timeouts(LOGIN_MILLIS + remote.firstInfoTimeoutMillis()),
                remote.dialTimeoutMillis(),
                remote.firstInfoTimeoutMillis(),
                RetryPolicy.forever(config.reconnectMillis()),
                remote.webSocket(),
                proxyOf(remote));
    }

    private static @Nullable DialProxy proxyOf(LeafRemoteConfig remote) throws IOException {
        LeafRemoteConfig.Proxy proxy = remote.proxy();
        if (proxy == null) {
            return null;
        }
        LeafRemoteConfig.Tls tls = proxy.tls();
        return new DialProxy(
                proxy.url(),
                proxy.timeoutMillis() > 0 ? proxy.timeoutMillis() : remote.dialTimeoutMillis(),
                tls == null ? null : DialTls.of(tls.files(), tls.timeoutMillis()));
    }

    /** Does nothing if it has been called before. */
    synchronized void dial() {
        if (dialler == null) {
            LoopDetector loops = loopDetectors.apply(remote.account());
            dialler = context.dial(dialSettings, link -> new DialledLeafDialect(context, link, this, loops));
        }
    }

    /** Applies to the next attempt. */
    synchronized void reconfigure(Settings changed) {
        dialSettings = changed.dial();
        if (dialler != null) {
            dialler.reconfigure(dialSettings);
        }
    }

    LeafRemoteConfig remote() {
        return remote;
    }

    /** For its links, which exist only after {@link #dial}. */
    synchronized LinkDialler dialler() {
        return Objects.requireNonNull(dialler);
    }

    /** For a remote with {@code hub: true}. */
    boolean leavesToAnotherNode(String serverId) {
        if (context.serving().reversedLinks().isDialledByAnotherNode(remote.account(), serverId)) {
            isShared = true;
            return true;
        }
        return false;
    }

    /** A node that is cut off does not know the links of the others, and must not replace them. */
    boolean waitsForLeader() {
        return isShared && context.serving().mayBeReplaced();
    }

    void onReplaced() {
        isShared = true;
    }

    void onEstablished() {
        establishedLinks.incrementAndGet();
    }

    void onEnded() {
        establishedLinks.decrementAndGet();
    }

    LinkServiceStatus.Remote status() {
        LeafRemoteConfig.Tls tls = remote.tls();
        return new LinkServiceStatus.Remote(
                remote.account(),
                remote.urls().stream().map(LinkUrl::address).toList(),
                establishedLinks.get() > 0,
                tls != null && tls.ocspPeer().isOn());
    }

    synchronized void close() {
        if (dialler != null) {
            dialler.close();
        }
    }
}
