package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkService;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.tls.TlsLoader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The leaf links of this node: a port for spokes, and a link to each configured hub. Thread-safe. */
public final class LeafNodeService implements LinkService {
    private final LinkContext context;
    private final String markerSuffix = Nuid.next();

    /** Null without a port. */
    private final @Nullable LeafPort port;

    private final ListenerRegistration remotesOfPeers;
    private final ListenerRegistration accounts;

    /** Guards the changes of {@link #remoteIds}. A thread of the mesh must not wait for the lock of this object, which a reload holds. */
    private final Object idsLock = new Object();

    private volatile List<String> ownIds = List.of();
    private volatile Set<String> remoteIds = Set.of();

    // Guarded by this.
    private final Map<LeafRemoteConfig, HubConnector> hubs = new LinkedHashMap<>();
    private LeafConfig config;
    private boolean isOpen;

    /**
     * Reads the files that the configuration names, and reserves the port.
     *
     * @throws IOException with one line that names the setting
     */
    public LeafNodeService(LinkContext context, LeafConfig config) throws IOException {
        this.context = context;
        this.config = config;
        HubConnector.loadAll(config, context.gateway().tlsLoader()).forEach(this::configure);
        this.port = config.listener().isOn()
                ? new LeafPort(context, LeafPort.load(config, context.gateway().tlsLoader()), this::loopDetector)
                : null;
        this.remotesOfPeers = context.facts().listen(Topic.SPOKE_REMOTE, this::updateRemoteIds);
        shareRemotes();
        this.accounts = context.accounts().listen(this::tellRemoteIds);
    }

    private void shareRemotes() {
        context.facts()
                .set(
                        Topic.SPOKE_REMOTE,
                        config.remotes().stream()
                                .filter(remote -> !remote.role().isSpoke())
                                .map(LeafRemoteConfig::id)
                                .toList());
        ownIds = config.remotes().stream().map(LeafRemoteConfig::id).toList();
        updateRemoteIds();
    }

    /** A node reaches a hub only through its own remote, whose addresses may differ from those of other nodes. It reaches a spoke through any node. */
    private void updateRemoteIds() {
        synchronized (idsLock) {
            Set<String> ids = new HashSet<>(context.facts().ofOthers(Topic.SPOKE_REMOTE));
            ids.addAll(ownIds);
            if (!ids.equals(remoteIds)) {
                remoteIds = Set.copyOf(ids);
                context.accounts().listen(this::tellRemoteIds).close(); // also waits for an account that is being added
            }
        }
    }

    private void tellRemoteIds(Account account) {
        account.router().setRemotes(remoteIds);
    }

    private LoopDetector loopDetector(String account) {
        return new LoopDetector(context.clusterIdentity() + "\n" + context.initialClusterName(), markerSuffix, account);
    }

    @Override
    public synchronized void open() throws IOException {
        if (port != null) {
            port.open();
        }
        isOpen = true;
        hubs.values().forEach(HubConnector::dial);
    }

    /**
     * The change applies everything but the address of the port. A link stays up unless its remote, its login or its permissions have changed.
     *
     * @throws IOException if a file is unusable; then nothing changes
     */
    public Change prepare(LeafConfig changed, TlsLoader loader) throws IOException {
        List<HubConnector.Settings> remotes = HubConnector.loadAll(changed, loader);
        LeafPort.Settings ofPort = port == null ? null : LeafPort.load(changed, loader);
        return () -> apply(changed, remotes, ofPort);
    }

    private synchronized void apply(
            LeafConfig changed, List<HubConnector.Settings> remotes, LeafPort.@Nullable Settings ofPort)
            throws IOException {
        if (port != null && ofPort != null) {
            port.reconfigure(ofPort);
        }
        config = changed;
        shareRemotes();
        for (LeafRemoteConfig remote : new ArrayList<>(hubs.keySet())) {
            if (!changed.remotes().contains(remote)) {
                hubs.remove(remote).close();
            }
        }
        remotes.forEach(this::configure);
    }

    private void configure(HubConnector.Settings settings) {
        HubConnector hub = hubs.computeIfAbsent(
                settings.remote(), added -> new HubConnector(context, settings, this::loopDetector));
        hub.reconfigure(settings);
        if (isOpen) {
            hub.dial();
        }
    }

    /** Stops accepting spokes, and tells the connected ones not to come back to this node. Links stay up. */
    @Override
    public void becomeLameDuck() {
        if (port != null) {
            port.close();
        }
    }

    @Override
    public synchronized LinkServiceStatus status() {
        LeafConfig.Listener listener = config.listener();
        return new LinkServiceStatus(
                LinkProtocol.LEAF,
                "",
                listener.host(),
                port == null ? 0 : port.boundPort(),
                listener.advertise(),
                listener.authorization().timeoutMillis(),
                listener.tls(),
                false,
                hubs.values().stream().map(HubConnector::status).toList());
    }

    @Override
    public synchronized void close() {
        isOpen = false;
        remotesOfPeers.close();
        accounts.close();
        if (port != null) {
            port.close();
        }
        hubs.values().forEach(HubConnector::close);
    }
}
