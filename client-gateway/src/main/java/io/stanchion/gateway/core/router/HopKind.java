package io.stanchion.gateway.core.router;

/** The ways by which a message enters or leaves a node: the rows and columns of the {@link ForwardingTable}. */
public enum HopKind {
    /** A client or service of this node. */
    LOCAL,
    /** Another node of this cluster. */
    MESH,
    /** A nats-server in the same NATS cluster. */
    ROUTE,
    /** A leaf node whose hub is this node. */
    LEAF,
    /** The hub of which this node is a leaf node. */
    HUB,
    /** Another cluster, through a NATS gateway connection. */
    SUPER_CLUSTER
}
