package io.stanchion.node.monitor;

/**
 * The part that this server has in a fault-tolerance group.
 *
 * @param hasRival whether another server of the group is active on another store, or claims to be
 */
public record FaultToleranceStatus(State state, boolean hasRival) {
    public static final FaultToleranceStatus OFF = new FaultToleranceStatus(State.OFF, false);

    /** In a Raft cluster the leader is active, and the other nodes are standbys. */
    public enum State {
        OFF,
        STANDBY,
        ACTIVE
    }

    public boolean isActive() {
        return state == State.ACTIVE;
    }
}
