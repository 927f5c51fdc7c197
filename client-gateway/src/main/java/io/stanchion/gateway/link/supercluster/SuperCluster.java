package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.link.LinkAcceptor;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkService;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.tls.TlsLoader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** This node as a member of a super-cluster: the port for inbound links, and an outbound link to each other cluster. Thread-safe. */
public final class SuperCluster implements LinkService {
    private final LinkContext context;
    private final LinkAcceptor listener;
    private final LocalCluster local;
    private final RemoteClusters remotes;

    /** Empty unless open. Guarded by this. */
    private final List<ListenerRegistration> registrations = new ArrayList<>();

    /**
     * Reads the certificates, and reserves the port.
     *
     * @throws IOException with one line that names the setting
     */
    public SuperCluster(LinkContext context, SuperClusterConfig config) throws IOException {
        LoadedSuperClusterConfig loaded = new LoadedSuperClusterConfig(
                config, context.limits().pingIntervalMillis(), context.gateway().tlsLoader());
        this.context = context;
        this.listener = context.reserve(LinkProtocol.SUPER_CLUSTER, config.host(), config.port());
        this.local = new LocalCluster(context, loaded, listener.port());
        this.remotes = new RemoteClusters(context, local);
        listener.configure(loaded.timeouts(), loaded.tls());
        // Before any service opens: a link to a hub asks whether the node has gateways.
        Subject prefix = RoutedReplyPrefix.of(config.name(), context.serverId());
        registrations.add(context.accounts().listen(account -> account.router().acceptRoutedReplies(prefix)));
    }

    /** The bound port. */
    public int port() {
        return listener.port();
    }

    @Override
    public synchronized void open() throws IOException {
        SuperClusterConfig config = local.config().config();
        List<String> addresses = listener.urls(config.advertise());
        NodeMetadata facts = context.facts();
        registrations.add(facts.listen(NodeMetadata.Topic.GATEWAY_URL, remotes::onOwnAddressesChanged));
        registrations.add(facts.listen(NodeMetadata.Topic.REMOTE_CLUSTER, remotes::onFactsChanged));
        listener.open(link -> new InboundLink(link, context, local, remotes));
        setOwnAddresses(addresses);
        remotes.onConfigured();
    }

    private void setOwnAddresses(List<String> addresses) {
        context.facts().set(NodeMetadata.Topic.GATEWAY_URL, addresses);
        remotes.onOwnAddressesChanged();
    }

    /**
     * Reads the certificates again. The change applies all settings but the name and the addresses of this node. Links stay open unless the new
     * settings refuse their login or their cluster.
     *
     * @throws IOException if a certificate cannot be read; then nothing has changed
     */
    public Change prepare(SuperClusterConfig config, TlsLoader loader) throws IOException {
        var loaded = new LoadedSuperClusterConfig(config, context.limits().pingIntervalMillis(), loader);
        return () -> apply(loaded);
    }

    private synchronized void apply(LoadedSuperClusterConfig loaded) {
        local.reconfigure(loaded);
        listener.configure(loaded.timeouts(), loaded.tls());
        if (!registrations.isEmpty()) {
            remotes.onConfigured();
        }
    }

    /** Open links stay until the node stops, because the protocol cannot move them without losing messages. */
    @Override
    public synchronized void becomeLameDuck() {
        listener.close();
        setOwnAddresses(List.of());
    }

    @Override
    public LinkServiceStatus status() {
        LoadedSuperClusterConfig loaded = local.config();
        SuperClusterConfig config = loaded.config();
        return new LinkServiceStatus(
                LinkProtocol.SUPER_CLUSTER,
                config.name(),
                config.host(),
                port(),
                config.advertise(),
                loaded.timeouts().loginMillis(),
                config.tls(),
                config.rejectsUnknown(),
                remotes.status());
    }

    @Override
    public synchronized void close() {
        becomeLameDuck();
        registrations.forEach(ListenerRegistration::close);
        registrations.clear();
        remotes.close();
    }
}
