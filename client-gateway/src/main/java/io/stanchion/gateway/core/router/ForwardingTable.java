package io.stanchion.gateway.core.router;

import static io.stanchion.gateway.core.router.HopKind.HUB;
import static io.stanchion.gateway.core.router.HopKind.LEAF;
import static io.stanchion.gateway.core.router.HopKind.LOCAL;
import static io.stanchion.gateway.core.router.HopKind.MESH;
import static io.stanchion.gateway.core.router.HopKind.ROUTE;
import static io.stanchion.gateway.core.router.HopKind.SUPER_CLUSTER;

import io.stanchion.gateway.core.SubscriptionScope;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * Where a message may go next. The same table decides what is announced: a peer learns of a subscription exactly if the peer's messages
 * may go to that subscription.
 *
 * <p>Every node has its own link to a hub, to each server behind a route, and to each other cluster. So messages from the mesh never go to
 * these links. A leaf node has a link to only one node, so every other hop leads to it. Only a node that a hub has not dialled
 * {@link #allowsLoan borrows} the link of another node.
 */
public final class ForwardingTable {
    private static final Set<HopKind> EVERYWHERE = EnumSet.of(LOCAL, MESH, ROUTE, LEAF, HUB, SUPER_CLUSTER);
    private static final Set<HopKind> CLUSTER_AND_LEAVES = EnumSet.of(LOCAL, MESH, ROUTE, LEAF);
    private static final Set<HopKind> NODE_AND_LEAVES = EnumSet.of(LOCAL, LEAF);

    private ForwardingTable() {}

    static Set<HopKind> row(HopKind from) {
        return switch (from) {
            case LOCAL, LEAF -> EVERYWHERE;
            case SUPER_CLUSTER -> CLUSTER_AND_LEAVES;
            case MESH, ROUTE, HUB -> NODE_AND_LEAVES;
        };
    }

    /** Whether a message from one origin may go to a subscription of another. It never returns to its link or its spoke cluster. */
    public static boolean allows(IngressOrigin message, IngressOrigin subscription) {
        return row(message.hop()).contains(subscription.column())
                && !isSameLink(message, subscription)
                && !isSameSpokeCluster(message, subscription);
    }

    /**
     * The exception for a spoke with gateways. A hub may send a message to each node, so only the serving node passes it on. Another cluster
     * sends it to one node.
     *
     * @param transitHubs by the link to a hub
     */
    static boolean allowsTransit(
            IngressOrigin message, IngressOrigin subscription, Map<Long, HubTransit> transitHubs, boolean isServed) {
        if (message.hop() == HUB && subscription.hop() == SUPER_CLUSTER) {
            HubTransit transit = transitHubs.get(message.link());
            return isServed && transit != null && !transit.notTo().contains(subscription.gatewayCluster());
        } else if (message.hop() == SUPER_CLUSTER && subscription.hop() == HUB) {
            HubTransit transit = transitHubs.get(subscription.link());
            return transit != null && !transit.notFrom().contains(message.gatewayCluster());
        }
        return false;
    }

    /**
     * The exception for a link to a hub that this node has lent. It joins the hub to the clients and leaf nodes of the borrowers.
     *
     * @param borrowers the IDs of nodes, by link
     */
    static boolean allowsLoan(IngressOrigin message, IngressOrigin subscription, Map<Long, Set<String>> borrowers) {
        return !borrowers.isEmpty()
                && (isLent(message, subscription, borrowers) || isLent(subscription, message, borrowers));
    }

    private static boolean isLent(IngressOrigin hub, IngressOrigin far, Map<Long, Set<String>> borrowers) {
        return hub.hop() == HUB
                && far.isRelayed()
                && row(far.kind()).contains(HUB)
                && borrowers.getOrDefault(hub.link(), Set.of()).contains(far.node());
    }

    private static boolean isSameLink(IngressOrigin one, IngressOrigin other) {
        return one.link() != 0 && one.link() == other.link() && !one.isRelayed() && !other.isRelayed();
    }

    private static boolean isSameSpokeCluster(IngressOrigin one, IngressOrigin other) {
        return !one.spokeCluster().isEmpty() && one.spokeCluster().equals(other.spokeCluster());
    }

    /**
     * Whether a message may go to a subscription of this node. For a service, the {@link LinkServingMode} of the link must allow it, too.
     * Servers behind a route or a gateway connection apply the imports of an account themselves, so a second import here would duplicate
     * the request.
     */
    public static boolean allows(HopKind message, SubscriptionScope subscription) {
        return switch (subscription) {
            case CLUSTER -> true;
            case SERVICE, NODE, STREAM -> message != MESH;
            case IMPORT -> message == LOCAL || message == LEAF || message == HUB;
        };
    }

    /**
     * The mode in which a link starts. A leaf node or another cluster sends each request to only one node, so that node serves it. A hub
     * or a server behind a route sends it to every node that asks for it, so the nodes must first agree on one.
     */
    static LinkServingMode initialServiceMode(HopKind link) {
        return link == LEAF || link == SUPER_CLUSTER ? LinkServingMode.SERVED : LinkServingMode.OFF;
    }
}
