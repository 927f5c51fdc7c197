package io.stanchion.node.server;

import io.stanchion.gateway.link.ClusterName;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkService;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.network.LinksConfig;
import io.stanchion.gateway.link.network.ServerLinks;
import io.stanchion.gateway.link.status.LinkCertificates;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.tls.TlsLoader;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.lifecycle.ListenAddresses.LinkPort;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leaf nodes, gateways and routes of a node. Their ports are reserved at the start, and open with the port for clients. Thread-safe:
 * the threads that open, reload and stop the node take turns. None of them waits for an OCSP responder during its turn.
 */
final class NodeLinks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeLinks.class);

    private final ClusterIdentity identity;
    private final NodeMetadata facts;
    private final LinkContext context;
    private final ServerLinks links;
    private final Lock lock = new ReentrantLock();

    // Changed under the lock.
    private volatile LinksConfig config;
    private volatile boolean isStopping;
    private final AtomicLong appliedChanges = new AtomicLong();

    /** Guarded by the lock. */
    private boolean isClosed;

    /**
     * @param foundedNanos see {@link ClusterIdentity}
     * @throws IOException if a port is in use, or a certificate is unusable
     */
    NodeLinks(NodeConfig node, NatsServer server, NodeMetadata facts, LongSupplier foundedNanos) throws IOException {
        this.config = node.links();
        this.identity =
                new ClusterIdentity(node.natsClusterName(), node.streaming().clusterId(), foundedNanos);
        this.facts = facts;
        boolean isDynamic = node.natsClusterName().isEmpty() && config.routes() != null;
        // The greatest dynamic name remains. A nats-server that changes its name closes its routes, so ours sorts
        // first.
        String prefix = isDynamic ? "0-" : "";
        this.context = new LinkContext(
                server, facts, () -> new ClusterName(prefix + identity.name(), isDynamic), identity::id);
        this.links = new ServerLinks(context, config);
        facts.set(Topic.SERVER_ID, List.of(server.serverId()));
        facts.set(Topic.SERVER_NAME, List.of(server.serverName()));
        var unused = facts.listen(Topic.SERVER_NAME, this::checkServerName);
    }

    /** A hub takes two spokes with one name for one server that has reconnected, and closes the older link. */
    private void checkServerName() {
        if (config.isOn() && facts.ofOthers(Topic.SERVER_NAME).contains(context.serverName())) {
            log.error(
                    "another node of this cluster also has the server_name {}, so other servers will close their links;"
                            + " give each node a name of its own, or remove the setting",
                    context.serverName());
        }
    }

    /** Why the links must not open yet; empty if they may, or if there are none. They need the identity of the cluster. */
    String unreadyReason() {
        return config.isOn() && !identity.tryLoad() ? "the log has no entry yet" : "";
    }

    /** Starts accepting and dialling, unless the node is stopping. Clients are served even if another process has taken a port. */
    void open() {
        lock.lock();
        try {
            if (!isStopping) {
                if (config.isOn()) {
                    log.info("Cluster name is {}", context.clusterName());
                }
                links.open();
            }
        } catch (IOException e) {
            log.error("no links at a port until this node is started again: {}", e.getMessage());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Changes nothing, so that a reload can fail before it has applied any setting.
     *
     * @throws IOException if {@link #reconfigure} would refuse these settings
     */
    void check(LinksConfig changed, OcspSettings ocsp) throws IOException {
        checkPrecondition(changed);
        var unused = links.prepare(changed, new TlsLoader(context.gateway().ocsp(), ocsp));
    }

    private void checkPrecondition(LinksConfig changed) throws IOException {
        if (changed.isOn() && !config.isOn() && !identity.tryLoad()) {
            throw new IOException("links cannot be added yet: the log has no entry yet");
        }
    }

    /**
     * Applies settings with the same addresses and names, and reads all certificates again.
     *
     * @throws IOException if a certificate is unusable; then nothing changes
     */
    void reconfigure(LinksConfig changed) throws IOException {
        load(() -> changed);
    }

    /** Starts over if another thread has applied a change meanwhile, because that change may have newer settings or files. */
    private void load(Supplier<LinksConfig> settings) throws IOException {
        while (!isStopping) {
            long appliedBefore = appliedChanges.get();
            LinksConfig changed = settings.get();
            if (!config.isOn() && !changed.isOn()) {
                return;
            }
            checkPrecondition(changed);
            LinkService.Change change = links.prepare(changed, context.gateway().tlsLoader());
            lock.lock();
            try {
                if (!isStopping && appliedChanges.get() == appliedBefore) {
                    change.apply();
                    config = changed;
                    appliedChanges.incrementAndGet();
                    return;
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /** The PEM files of the settings in force. */
    List<String> tlsFiles() {
        return config.tlsFiles();
    }

    /** @throws IOException if a certificate is unusable; then nothing changes */
    void reloadTls() throws IOException {
        load(() -> config);
    }

    LinkCertificates certificates() {
        return links.certificates();
    }

    /** Logs a warning now and each day for each certificate that expires soon. */
    void watchExpiry(ScheduledExecutorService timers) {
        Runnable warn = () -> certificates().expiryWarnings(Instant.now()).forEach(log::warn);
        FailureLoggingTask.daily(timers, "watching the certificates for links", warn);
    }

    ServerLinksStatus status() {
        return links.status();
    }

    /** The ports at which other servers connect. */
    List<LinkPort> ports() throws IOException {
        List<LinkPort> ports = new ArrayList<>();
        for (LinkServiceStatus service : status().services()) {
            if (service.port() > 0) {
                TlsSettings tls = service.tls();
                List<String> addresses = NatsServer.urlsOf(service.host(), service.port());
                ports.add(new LinkPort(service.protocol(), addresses, tls != null && tls.isOn()));
            }
        }
        return ports;
    }

    LinkContext context() {
        return context;
    }

    /** Stops accepting links, and withdraws the addresses of this node. The links stay until {@link #close}. */
    void becomeLameDuck() {
        lock.lock();
        try {
            isStopping = true;
            links.becomeLameDuck();
        } finally {
            lock.unlock();
        }
    }

    /** Call it before the NATS server is closed, whose event loops the links use. A second call does nothing. */
    @Override
    public void close() {
        lock.lock();
        try {
            isStopping = true;
            if (!isClosed) {
                isClosed = true;
                links.close();
            }
        } finally {
            lock.unlock();
        }
    }
}
