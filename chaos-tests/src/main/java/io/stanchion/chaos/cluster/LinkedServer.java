package io.stanchion.chaos.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.ProxiedLinks;
import io.stanchion.testkit.ReferenceServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A real nats-server that is linked to a cluster, and to which the clients connect. The links pass through proxies, so that they can be cut.
 * Used by one thread, except for {@link #close}, which a shutdown hook may call.
 */
public final class LinkedServer implements AutoCloseable {
    /** How long links may take to come back once all nodes are ready. */
    public static final Duration RECOVERY_LIMIT = Duration.ofSeconds(20);

    /** Both sides drop a silent link after four or five seconds. */
    private static final String LINK_PINGS = "ping_interval: \"1s\", ping_max: 3";

    /** For clients that have a read timeout. */
    private static final String CLIENT_PINGS = "ping_interval: \"5s\"\n";

    private final LinkKind kind;
    private final ProxiedLinks links;
    private final ReferenceServer server;

    private enum LinkState {
        NONE,
        STANDBY,
        SERVED
    }

    private LinkedServer(LinkKind kind, ProxiedLinks links, ReferenceServer server) {
        this.kind = kind;
        this.links = links;
        this.server = server;
    }

    static Optional<String> skipReason() {
        return ExternalProgram.NATS_SERVER.isInstalled() ? Optional.empty() : Optional.of("nats-server is not in PATH");
    }

    static LinkedServer start(LinkKind kind) {
        try {
            ProxiedLinks links = new ProxiedLinks(kind, LINK_PINGS);
            String name = Leftovers.directoryPrefix() + "nats";
            try {
                return new LinkedServer(
                        kind,
                        links,
                        ReferenceServer.start(ReferenceServer.Version.LATEST, name, CLIENT_PINGS + links.ofServer()));
            } catch (IOException | InterruptedException e) {
                links.close();
                throw e;
            }
        } catch (IOException e) {
            throw new ClusterException("cannot start nats-server: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("interrupted while nats-server started", e);
        }
    }

    public LinkKind kind() {
        return kind;
    }

    public ReferenceServer server() {
        return server;
    }

    /** Indexed like the nodes of the cluster. */
    public ProxiedLinks links() {
        return links;
    }

    /** See {@link ProcessCluster#awaitServingNode}. */
    NodeProcess awaitServingNode(List<NodeProcess> nodes) {
        List<LinkState> states = new ArrayList<>();
        int unlinked = kind == LinkKind.HUB ? nodes.size() - 1 : 0;
        boolean isServed = Await.tryUntil(RECOVERY_LIMIT, () -> {
            states.clear();
            nodes.forEach(node -> states.add(stateOf(node)));
            return Collections.frequency(states, LinkState.NONE) == unlinked
                    && Collections.frequency(states, LinkState.SERVED) == 1;
        });
        if (!isServed) {
            throw new NodeException("expected all links, and one node that serves them, but the nodes have " + states);
        }
        return nodes.get(states.indexOf(LinkState.SERVED));
    }

    private LinkState stateOf(NodeProcess node) {
        JsonNode page = node.monitor().tryPage(kind.page);
        if (page == null) {
            return LinkState.NONE;
        }
        if (kind == LinkKind.SUPER_CLUSTER) {
            return stateOf(!page.path("outbound_gateways").isEmpty(), page.path("inbound_gateways"));
        }
        return stateOf(page.findValue("streaming") != null, page);
    }

    private static LinkState stateOf(boolean isLinked, JsonNode inbound) {
        if (!isLinked) {
            return LinkState.NONE;
        }
        return inbound.findValuesAsText("streaming").contains("served") ? LinkState.SERVED : LinkState.STANDBY;
    }

    @Override
    public void close() {
        try (links) {
            server.close();
        } catch (IOException e) {
            throw new ClusterException("cannot clean up after nats-server: " + e.getMessage(), e);
        }
    }
}
