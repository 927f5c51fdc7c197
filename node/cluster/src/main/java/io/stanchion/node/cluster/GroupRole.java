package io.stanchion.node.cluster;

/** This node's role in the group, according to its own Raft log. */
interface GroupRole {
    boolean isMember();

    /** Whether there is a leader, as far as this node knows. */
    boolean hasLeader();

    /** Whether this node leads, with an entry of its term committed. */
    default boolean leads() {
        return false;
    }

    /**
     * Transfers leadership if this node leads and the Raft configuration has an outdated address for it. A leader cannot change its own
     * entry in the list of members, and the other nodes cannot reach it. As a follower it can ask for the change.
     */
    default void stepDownIfMoved() {}

    /** The highest term that this node has seen and stored on disk; 0 if it is unknown at the moment. */
    default long term() {
        return 0;
    }

    /** Index of the last entry that is committed and also on this node's disk. */
    default long committed() {
        return -1;
    }

    /** Whether this node's disk is nearly full. */
    default boolean isDiskShort() {
        return false;
    }
}
