package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkAcceptor;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.ocsp.OcspPeerKind;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsLoader;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The port for spokes, and what all its links share: who may log in, and what INFO says. Thread-safe. */
final class LeafPort {
    /** With more, INFO has the cluster name for all addresses. */
    private static final int HUB_IPS_MAX = 1_024;

    private final LinkContext context;
    private final LinkAcceptor listener;
    private final Function<String, LoopDetector> loopDetectors;
    private final SpokeRegistry spokes;

    private volatile Settings settings;
    private final Set<String> hubIps = ConcurrentHashMap.newKeySet();

    // Guarded by this.
    private List<String> ownUrls = List.of();
    private boolean isOpen;

    /**
     * A configuration whose files have been read.
     *
     * @param users null if spokes log in like clients
     */
    record Settings(
            LeafConfig config,
            @Nullable ServerTls tls,
            @Nullable Authenticator users) {}

    /** Reserves the port. */
    LeafPort(LinkContext context, Settings settings, Function<String, LoopDetector> loopDetectors) throws IOException {
        this.context = context;
        this.settings = settings;
        this.loopDetectors = loopDetectors;
        this.spokes = new SpokeRegistry(context);
        this.listener = context.reserve(
                LinkProtocol.LEAF,
                settings.config.listener().host(),
                settings.config.listener().port());
        try {
            reconfigure(settings);
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
    }

    static Settings load(LeafConfig config, TlsLoader loader) throws IOException {
        TlsSettings tls = config.listener().tls();
        LeafConfig.Authorization own = config.listener().authorization();
        return new Settings(
                config,
                loader.loadIfOn(tls, "leafnodes.tls", OcspPeerKind.SPOKE),
                own.users().isEmpty()
                        ? null
                        : new Authenticator(own.users(), "", own.timeoutMillis(), ConnectionType.LEAFNODE));
    }

    synchronized void open() throws IOException {
        context.server().clientPort(ConnectionType.STANDARD).listenToLogins(spokes::renewLogins);
        context.facts().listen(Topic.LEAF_URL, spokes::sendUrls);
        context.facts().listen(Topic.LEAF_WEBSOCKET_URL, spokes::sendUrls);
        listener.open(link -> new AcceptedLeafDialect(context, link, this));
        isOpen = true;
        advertise();
    }

    synchronized void reconfigure(Settings changed) throws IOException {
        LeafConfig.Listener config = changed.config.listener();
        ownUrls = listener.urls(config.advertise());
        settings = changed;
        listener.configure(changed.config.timeouts(config.authorization().timeoutMillis()), changed.tls);
        spokes.renewLogins(account -> true);
        advertise();
    }

    private void advertise() {
        boolean isAdvertised = isOpen && !config().noAdvertise();
        context.facts().set(Topic.LEAF_URL, isAdvertised ? ownUrls : List.of());
        context.facts()
                .set(
                        Topic.LEAF_WEBSOCKET_URL,
                        isAdvertised ? context.server().addresses().webSocket() : List.of());
        spokes.sendUrls();
    }

    /** Stops accepting spokes. Links stay up. */
    synchronized void close() {
        isOpen = false;
        listener.close();
        advertise();
    }

    int boundPort() {
        return listener.port();
    }

    LeafConfig.Listener config() {
        return settings.config.listener();
    }

    /** The path of a WebSocket must not be a way around the certificates of this port, or around the logins of the port for WebSockets. */
    Authenticator authenticator(Link link) {
        Authenticator own = settings.users;
        Authenticator logins = own == null ? context.server().authenticator() : own;
        if (!link.isWebSocket()) {
            return logins.forConnectionType(ConnectionType.LEAFNODE);
        }
        Authenticator ofWeb = context.server().webSocket().authenticator();
        if (!acceptsCertificateOf(link)) {
            logins = logins.withoutGuest();
        } else if (own == null && ofWeb != null) {
            logins = logins.withGuestOf(ofWeb);
        }
        return logins.forConnectionType(ConnectionType.LEAFNODE_WS);
    }

    /** Whether the certificate of a spoke meets the demands of this port. The port for WebSockets may trust other authorities. */
    boolean acceptsCertificateOf(Link link) {
        TlsSettings own = config().tls();
        TlsSettings web = context.server().webSocket().tls();
        return !link.isWebSocket()
                || !own.requiresCertificate()
                || (link.peerCertificate() != null && web.verifiesClientsLike(own));
    }

    /** The TLS that has verified the certificate of a spoke; null without TLS, or if that certificate does not count here. */
    @Nullable
    ServerTls verifierOf(Link link) {
        if (!link.isWebSocket()) {
            return settings.tls;
        }
        ServerTls ofWeb = context.server().clientPort(ConnectionType.WEBSOCKET).tls();
        return acceptsCertificateOf(link) ? ofWeb : null;
    }

    boolean isolates() {
        return settings.config.isolates();
    }

    /**
     * Whether INFO has {@code cluster}. A spoke would then keep our markers from its other links to us, and so hide a loop. But a hub that dials
     * our nodes would return their messages to each other without it, and reads it only before its login. So its first login turns it on for its address.
     */
    boolean namesClusterTo(String ip) {
        return hubIps.size() >= HUB_IPS_MAX || hubIps.contains(ip);
    }

    void nameClusterTo(String ip) {
        hubIps.add(ip);
    }

    SpokeRegistry spokes() {
        return spokes;
    }

    LoopDetector loopDetector(String account) {
        return loopDetectors.apply(account);
    }

    /** The addresses at which this spoke reaches the nodes of this cluster. */
    List<String> urls(Link link) {
        Topic topic = link.isWebSocket() ? Topic.LEAF_WEBSOCKET_URL : Topic.LEAF_URL;
        return config().noAdvertise() ? List.of() : List.copyOf(context.facts().ofAll(topic));
    }

    /** The field of INFO that has those addresses. */
    static String urlsField(Link link) {
        return link.isWebSocket() ? "ws_connect_urls" : "leafnode_urls";
    }

    /**
     * The fields of every INFO. Without {@code client_id} or {@code leafnode_urls}, even an empty list, a spoke believes that it has reached a
     * port for clients.
     */
    LinkJson newInfo(Link link, List<String> urls) {
        TlsSettings tls = link.isWebSocket() ? TlsSettings.OFF : config().tls();
        return context.newInfo()
                .put("client_id", link.id())
                .put("auth_required", true)
                .putIfSet("domain", Objects.requireNonNullElse(context.jetStreamDomain(), ""))
                .putIfSet("tls_required", tls.isOn())
                .putIfSet("tls_verify", tls.requiresCertificate())
                .put("leafnode_urls", List.<String>of())
                .put(urlsField(link), urls)
                .put("info_on_connect", true);
    }
}
