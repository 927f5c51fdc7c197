package io.stanchion.gateway.link.route;

import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.net.ClientAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The routes of this node, one for each server, and what others learn of them. Thread-safe: a route is registered on the loop of its link, and
 * the control thread does the rest.
 *
 * <p>A message takes one hop, so each server needs a route to each other server and to each node. Servers hear of a new server by gossip. The
 * own nodes have no routes for that, and read it from the facts of this node.
 */
final class RouteTable {
    private final LinkContext context;
    private final BooleanSupplier advertisesToClients;
    private final ConcurrentMap<String, RouteDialect> byServerId = new ConcurrentHashMap<>();

    /** The servers that have accepted their route too. Owned by the control thread. */
    private final List<RoutedServer> confirmed = new ArrayList<>();

    RouteTable(LinkContext context, BooleanSupplier advertisesToClients) {
        this.context = context;
        this.advertisesToClients = advertisesToClients;
    }

    /** Returns false if there is a route to this server. The first route stays, as it does on the other side. */
    boolean tryAdd(String serverId, RouteDialect route) {
        return byServerId.putIfAbsent(serverId, route) == null;
    }

    boolean contains(String serverId) {
        return byServerId.containsKey(serverId);
    }

    /** Runs the task for each route, on the loop of its link. */
    void forEach(Consumer<RouteDialect> task) {
        byServerId.values().forEach(route -> route.link().execute(() -> task.accept(route)));
    }

    void onConfirmed(RoutedServer server) {
        context.execute(() -> {
            if (!server.info().address().isEmpty()) {
                confirmed.forEach(other -> other.link().sendInfo(server.info().toGossip(context.presentName())));
            }
            confirmed.add(server);
            publishNow();
        });
    }

    void remove(RoutedServer server) {
        byServerId.remove(server.info().serverId());
        context.execute(() -> {
            if (confirmed.remove(server)) {
                publishNow();
            }
        });
    }

    /** Tells the other nodes and the clients of the servers that this node has routes to. */
    void publish() {
        context.execute(this::publishNow);
    }

    private void publishNow() {
        assert context.inControlLoop();
        List<String> facts = confirmed.stream()
                .map(RoutedServer::info)
                .filter(info -> !info.address().isEmpty())
                .map(info -> new ServerAddress(info.serverId(), info.address()).toFact())
                .toList();
        context.facts().set(Topic.ROUTED_SERVER, facts);
        context.server()
                .advertiseRouted(
                        advertisesToClients.getAsBoolean()
                                ? confirmed.stream()
                                        .map(RoutedServer::clients)
                                        .reduce(ClientAddresses.NONE, ClientAddresses::and)
                                : ClientAddresses.NONE);
    }
}
