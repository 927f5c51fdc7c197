package io.stanchion.node.cluster;

/** What the other nodes know about a node whose log is empty. */
enum PriorMembership {
    /** There is no cluster yet, or this is the first start of the node in a new cluster. */
    NONE,
    /** Another node has seen the node with a different data directory, so the node has lost that one. */
    MEMBER,
    /** There is a cluster, and the node is not a member. */
    NON_MEMBER,
    /** The cluster was restored from a backup, and the node is to become a member again. */
    AWAITED
}
