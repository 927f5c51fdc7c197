package io.stanchion.gateway.link.route;

import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkAcceptor;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkDialect;
import io.stanchion.gateway.link.LinkService;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.tls.TlsLoader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes this node a member of a cluster of NATS servers. It has one route to each of them, and none to the other nodes of its Raft group.
 * Thread-safe.
 */
public final class RouteLinkService implements LinkService {
    private final LinkContext context;
    private final LinkAcceptor listener;
    private final RouteTable table;
    private final RouteDiallers diallers;
    private volatile RouteHandshake greeting;

    /** @throws IOException if a certificate is unusable, or the port is in use */
    public RouteLinkService(LinkContext context, RouteConfig config) throws IOException {
        LoadedRouteConfig settings = LoadedRouteConfig.load(
                config, context.limits().pingIntervalMillis(), context.gateway().tlsLoader());
        this.context = context;
        this.listener = context.reserve(LinkProtocol.ROUTE, config.host(), config.port());
        this.greeting = new RouteHandshake(context, settings, listener.port(), false);
        this.table = new RouteTable(context, () -> !config().noAdvertise());
        this.diallers = new RouteDiallers(context, settings, table::contains, this::newDialect);
        listener.configure(settings.timeouts(), settings.tls());
    }

    private LinkDialect newDialect(Link link, RouteDiallers.@Nullable Target target) {
        return new RouteDialect(this, link, target);
    }

    /** The ports for leaf nodes and for other clusters must be open already, because the first INFO of a route names them. */
    @Override
    public void open() throws IOException {
        listener.open(link -> newDialect(link, null));
        context.facts().listen(Topic.ROUTED_SERVER, diallers::onRoutesChanged);
        context.facts().onOwnChange(() -> table.forEach(RouteDialect::onOwnFactsChanged));
        diallers.open();
    }

    /** Reads the certificates again. The change applies all settings but the address of the listener. */
    public Change prepare(RouteConfig changed, TlsLoader loader) throws IOException {
        LoadedRouteConfig settings =
                LoadedRouteConfig.load(changed, context.limits().pingIntervalMillis(), loader);
        return () -> apply(settings);
    }

    private void apply(LoadedRouteConfig settings) {
        synchronized (this) {
            greeting = greeting.with(settings);
        }
        listener.configure(settings.timeouts(), settings.tls());
        diallers.reconfigure(settings);
        table.forEach(RouteDialect::onSettingsChanged);
        table.publish();
    }

    /** The other servers stop advertising this node to their clients. The routes stay, for the clients that are still here. */
    @Override
    public void becomeLameDuck() {
        synchronized (this) {
            greeting = greeting.asLameDuck();
        }
        table.forEach(RouteDialect::onSettingsChanged);
    }

    @Override
    public LinkServiceStatus status() {
        RouteConfig config = config();
        List<LinkServiceStatus.Remote> remotes = config.routes().stream()
                .filter(url -> !diallers.isOwnNode(url.address()))
                .map(url ->
                        new LinkServiceStatus.Remote("", List.of(url.address()), diallers.isConnected(url.address())))
                .toList();
        return new LinkServiceStatus(
                LinkProtocol.ROUTE,
                context.clusterName(),
                config.host(),
                listener.port(),
                config.advertise(),
                config.timeouts().loginMillis(),
                config.tls().isOn() ? config.tls() : null,
                false,
                remotes);
    }

    @Override
    public void close() {
        listener.close();
        diallers.close();
    }

    LinkContext context() {
        return context;
    }

    RouteConfig config() {
        return greeting.settings().config();
    }

    RouteHandshake greeting() {
        return greeting;
    }

    RouteTable table() {
        return table;
    }

    RouteDiallers diallers() {
        return diallers;
    }
}
