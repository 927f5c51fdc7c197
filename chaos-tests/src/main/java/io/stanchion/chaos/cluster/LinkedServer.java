package io.stanchion.chaos.cluster;

import io.stanchion.chaos.cluster.ClusterRequirements.Part;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.TcpProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A real nats-server that is linked to a cluster, and to which the clients connect. The link of each node passes through a proxy of its own,
 * so that it can be cut. Used by one thread, except for {@link #close}, which a shutdown hook may call.
 */
public final class LinkedServer implements AutoCloseable {
    /** How long links may take to come back once all nodes are ready. */
    public static final Duration RECOVERY_LIMIT = Duration.ofSeconds(20);

    /** Both sides drop a silent link after about four seconds, which is shorter than a fault lasts. */
    private static final String PINGS = "ping_interval: \"1s\", ping_max: 3";

    private final Role role;
    private final int serverPort = LoopbackPorts.free(1);
    private final Map<String, Integer> nodePorts = new LinkedHashMap<>();
    private final Map<String, TcpProxy> proxies = new LinkedHashMap<>();
    private volatile @Nullable ReferenceServer server;

    /** What the cluster is to the real server. */
    enum Role {
        HUB(Part.HUB),
        SPOKE(Part.SPOKE),
        ROUTE(Part.ROUTE);

        final Part part;

        Role(Part part) {
            this.part = part;
        }
    }

    private LinkedServer(Role role) {
        this.role = role;
    }

    static Optional<String> skipReason() {
        return ExternalProgram.NATS_SERVER.isInstalled() ? Optional.empty() : Optional.of("nats-server is not in PATH");
    }

    static LinkedServer start(Role role, List<NodePlan> nodes) {
        LinkedServer linked = new LinkedServer(role);
        try {
            for (NodePlan node : nodes) {
                int port = LoopbackPorts.free(1);
                linked.nodePorts.put(node.id(), port);
                linked.proxies.put(node.id(), TcpProxy.to(role == Role.HUB ? port : linked.serverPort));
            }
            linked.server = ReferenceServer.start(
                    ReferenceServer.Version.LATEST, Leftovers.directoryPrefix() + "nats", linked.serverConfiguration());
            return linked;
        } catch (IOException | InterruptedException e) {
            linked.close();
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new ClusterException("cannot start nats-server: " + e.getMessage(), e);
        }
    }

    /** No side advertises its address, because the other side would then bypass the proxies. Clients with a read timeout need the pings. */
    private String serverConfiguration() {
        String listen = "listen: \"127.0.0.1:" + serverPort + "\", no_advertise: true, " + PINGS;
        String urls = proxies.keySet().stream().map(this::urlOf).collect(Collectors.joining(", "));
        return "ping_interval: \"5s\"\n"
                + switch (role) {
                    case HUB -> "leafnodes { remotes: [{ urls: [" + urls + "] }], " + PINGS + " }";
                    case SPOKE -> "leafnodes { " + listen + " }";
                    case ROUTE -> "cluster { name: chaos, " + listen + " }";
                };
    }

    /** The lines of a node's configuration for its link. */
    String configurationOf(NodePlan node) {
        String listen = "listen: \"127.0.0.1:" + nodePorts.get(node.id()) + "\", no_advertise: true, " + PINGS;
        return switch (role) {
            case HUB -> "leafnodes { " + listen + " }\n";
            case SPOKE -> "leafnodes { remotes: [{ url: " + urlOf(node.id()) + " }], " + PINGS + " }\n";
            case ROUTE ->
                "cluster { name: chaos, nats_routes: true, routes: [" + urlOf(node.id()) + "], " + listen + " }\n";
        };
    }

    private String urlOf(String nodeId) {
        return "\"nats://127.0.0.1:" + proxyOf(nodeId).port() + "\"";
    }

    public ReferenceServer server() {
        return Objects.requireNonNull(server);
    }

    public TcpProxy proxyOf(String nodeId) {
        return Objects.requireNonNull(proxies.get(nodeId));
    }

    /** The number of nodes that have a link while there is no fault. */
    int linkCount() {
        return role == Role.HUB ? 1 : proxies.size();
    }

    /** The monitoring page of a node that lists its link. */
    String page() {
        return role == Role.ROUTE ? "/routez" : "/leafz";
    }

    @Override
    public void close() {
        try {
            ReferenceServer started = server;
            if (started != null) {
                started.close();
            }
            for (TcpProxy proxy : proxies.values()) {
                proxy.close();
            }
        } catch (IOException e) {
            throw new ClusterException("cannot clean up after nats-server: " + e.getMessage(), e);
        }
    }
}
