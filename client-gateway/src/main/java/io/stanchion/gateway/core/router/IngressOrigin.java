package io.stanchion.gateway.core.router;

/**
 * Where a message or a subscription has entered this cluster.
 *
 * @param kind the kind of link; {@link HopKind#LOCAL} for a client or service
 * @param link identifies the link on the node that has it; 0 if there is none
 * @param spokeCluster the cluster name of the leaf node that the message or subscription comes from; empty if there is none
 * @param gatewayCluster the name of the cluster behind a gateway connection of this node; otherwise empty
 * @param isRelayed whether it has entered at another node, and has reached this node through the mesh
 * @param node if it is relayed, the ID of that node. In an announcement to the mesh, the only node that may use it; empty for all
 */
public record IngressOrigin(
        HopKind kind, long link, String spokeCluster, String gatewayCluster, boolean isRelayed, String node) {
    /** A client or service of this node. */
    public static final IngressOrigin LOCAL = new IngressOrigin(HopKind.LOCAL, 0, "", false);

    /** A client or service of another node. */
    public static final IngressOrigin MESH = new IngressOrigin(HopKind.LOCAL, 0, "", true);

    public IngressOrigin(HopKind kind, long link, String spokeCluster, boolean isRelayed) {
        this(kind, link, spokeCluster, "", isRelayed, "");
    }

    public IngressOrigin withNode(String nodeId) {
        return new IngressOrigin(kind, link, spokeCluster, gatewayCluster, isRelayed, nodeId);
    }

    /** The way by which it has reached this node. */
    public HopKind hop() {
        return isRelayed ? HopKind.MESH : kind;
    }

    /** The column of a subscription in the {@link ForwardingTable}. A borrowed link to a hub counts like an own link. */
    HopKind column() {
        return kind == HopKind.HUB ? kind : hop();
    }

    /** Whether no link is involved. */
    public boolean isClient() {
        return kind == HopKind.LOCAL && link == 0 && spokeCluster.isEmpty();
    }

    /** Whether it comes from a leaf node of this node, of another node, or of a server behind a route. */
    boolean isFromLeaf() {
        return kind == HopKind.LEAF || !spokeCluster.isEmpty();
    }

    /** The same link with the spoke cluster that a route has named. An empty name changes nothing. */
    IngressOrigin withSpokeCluster(String named) {
        return named.isEmpty() ? this : new IngressOrigin(kind, link, named, gatewayCluster, isRelayed, node);
    }

    /** The origin of a message that this node publishes again. It may go everywhere, but not back to a leaf node that has sent it. */
    IngressOrigin republished() {
        return new IngressOrigin(HopKind.LOCAL, hop() == HopKind.LEAF ? link : 0, spokeCluster, false);
    }
}
