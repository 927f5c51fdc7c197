package io.stanchion.gateway.link.network;

import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkService;
import io.stanchion.gateway.link.leaf.LeafNodeService;
import io.stanchion.gateway.link.route.RouteConfig;
import io.stanchion.gateway.link.route.RouteLinkService;
import io.stanchion.gateway.link.status.LinkCertificates;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.supercluster.SuperCluster;
import io.stanchion.gateway.link.supercluster.SuperClusterConfig;
import io.stanchion.gateway.security.tls.TlsLoader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The leaf nodes, the super-cluster and the routes of a node, started, reloaded and stopped together. Used by one thread at a time. */
public final class ServerLinks implements AutoCloseable {
    private final LinkContext context;
    private final List<LinkService> services = new ArrayList<>();

    /** Exists even without settings, because a reload may add the first remote. */
    private final LeafNodeService leafNodes;

    private final @Nullable SuperCluster superCluster;
    private final @Nullable RouteLinkService routes;
    private volatile LinkCertificates certificates;

    /**
     * Reads the certificates, and reserves the ports.
     *
     * @throws IOException if a file is unusable or a port is in use; no port stays reserved then
     */
    public ServerLinks(LinkContext context, LinksConfig config) throws IOException {
        this.context = context;
        this.certificates = config.readFiles();
        SuperClusterConfig ofSuperCluster = config.superCluster();
        RouteConfig ofRoutes = config.routes();
        try {
            this.leafNodes = add(new LeafNodeService(context, config.leaf()));
            this.superCluster = ofSuperCluster == null ? null : add(new SuperCluster(context, ofSuperCluster));
            this.routes = ofRoutes == null ? null : add(new RouteLinkService(context, ofRoutes));
        } catch (IOException | RuntimeException e) {
            services.forEach(LinkService::close);
            throw e;
        }
        setMemoryAside(config);
    }

    /** Before the first link needs the memory, because clients do not give back what they have taken. */
    private void setMemoryAside(LinksConfig config) {
        if (config.routes() != null
                || config.superCluster() != null
                || !config.leaf().remotes().isEmpty()) {
            context.gateway().clientMemory().setAside(context.memory());
        }
    }

    private <T extends LinkService> T add(T service) {
        services.add(service);
        return service;
    }

    /**
     * Begins to listen and to dial.
     *
     * @throws IOException if another process has bound a port since its reservation; the other kinds of links work nevertheless
     */
    public void open() throws IOException {
        IOException failure = null;
        for (LinkService service : services) {
            try {
                service.open();
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Reads all files of settings with the same ports and names, and changes nothing. May wait for an OCSP responder. Any thread.
     *
     * @throws IOException if a file is unusable, or a port cannot get the staple that it needs
     */
    public LinkService.Change prepare(LinksConfig changed, TlsLoader loader) throws IOException {
        LinkCertificates read = changed.readFiles();
        List<LinkService.Change> changes = new ArrayList<>();
        changes.add(leafNodes.prepare(changed.leaf(), loader));
        if (superCluster != null) {
            changes.add(superCluster.prepare(Objects.requireNonNull(changed.superCluster()), loader));
        }
        if (routes != null) {
            changes.add(routes.prepare(Objects.requireNonNull(changed.routes()), loader));
        }
        return () -> {
            setMemoryAside(changed);
            for (LinkService.Change change : changes) {
                change.apply();
            }
            certificates = read;
        };
    }

    /** Any thread. */
    public LinkCertificates certificates() {
        return certificates;
    }

    /** Tells other servers to prefer the other nodes. The links stay. */
    public void becomeLameDuck() {
        services.forEach(LinkService::becomeLameDuck);
    }

    /** Any thread. */
    public ServerLinksStatus status() {
        return context.links()
                .status(services.stream()
                        .map(LinkService::status)
                        .filter(service ->
                                service.port() > 0 || !service.remotes().isEmpty())
                        .toList());
    }

    /** Call it before the NATS server is closed, whose event loops the links use. */
    @Override
    public void close() {
        context.closeLinks();
        services.forEach(LinkService::close);
    }
}
