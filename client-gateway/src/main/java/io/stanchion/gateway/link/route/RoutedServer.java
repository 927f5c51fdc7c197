package io.stanchion.gateway.link.route;

import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.net.ClientAddresses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The server behind a route as a member of this cluster. Like another node, it has ports that leaf nodes and other clusters may dial, and it
 * shares the other clusters that it knows. So it appears among the facts of the other nodes. Owned by the event loop of the link; any thread
 * may read {@link #info} and {@link #clients}.
 */
final class RoutedServer {
    /** The heap for the name and the addresses of one other cluster. */
    private static final int CLUSTER_BYTES = 16 << 10;

    private static final int GATEWAY_GOSSIP = 1;

    private final LinkContext context;
    private final Link link;
    private final RouteInfo info;

    /** The addresses of the other clusters that the server has told. */
    private final Map<String, List<String>> otherClusters = new HashMap<>();

    private Map<String, List<String>> sentClusters = Map.of();
    private volatile ClientAddresses clients;

    RoutedServer(LinkContext context, Link link, RouteInfo info) {
        this.context = context;
        this.link = link;
        this.info = info;
        this.clients = info.clients();
    }

    Link link() {
        return link;
    }

    RouteInfo info() {
        return info;
    }

    ClientAddresses clients() {
        return clients;
    }

    void onConfirmed() {
        publishFacts();
        sendOtherClusters();
    }

    /** Clients should not connect to the server any more. */
    void onLameDuck() {
        clients = ClientAddresses.NONE;
    }

    void onOtherCluster(LinkJson gossip) {
        String name = gossip.text("gateway");
        if (RouteInfo.isName(name) && (otherClusters.containsKey(name) || link.tryCharge(CLUSTER_BYTES))) {
            otherClusters.put(name, RouteInfo.addresses(gossip.texts("gateway_urls")));
            publishFacts();
        }
    }

    /** Each member needs its own link to each other cluster. A server without a block {@code gateway} would only log an error. */
    void sendOtherClusters() {
        if (info.gatewayUrl().isEmpty()) {
            return;
        }
        Map<String, List<String>> known = context.facts().own().getOrDefault(Topic.REMOTE_CLUSTER, Set.of()).stream()
                .map(fact -> fact.split(" ", 2))
                .collect(Collectors.groupingBy(
                        fact -> fact[0], Collectors.mapping(fact -> fact[1], Collectors.toList())));
        known.forEach((name, addresses) -> {
            if (!addresses.equals(sentClusters.get(name))) {
                link.sendInfo(new LinkJson()
                        .put("server_id", context.serverId())
                        .put("gateway", name)
                        .put("gateway_urls", addresses)
                        .put("gateway_cmd", GATEWAY_GOSSIP));
            }
        });
        sentClusters = known;
    }

    private void publishFacts() {
        List<String> clusters = otherClusters.entrySet().stream()
                .flatMap(cluster -> cluster.getValue().stream().map(address -> cluster.getKey() + " " + address))
                .toList();
        context.facts()
                .setPeer(
                        factsKey(),
                        Map.of(
                                Topic.LEAF_URL,
                                info.leafUrls(),
                                Topic.GATEWAY_URL,
                                info.gatewayUrl().isEmpty() ? List.of() : List.of(info.gatewayUrl()),
                                Topic.REMOTE_CLUSTER,
                                clusters));
    }

    /** No node has a blank in its ID. */
    private String factsKey() {
        return "route " + link.id();
    }

    void close() {
        context.facts().setPeer(factsKey(), Map.of());
    }
}
