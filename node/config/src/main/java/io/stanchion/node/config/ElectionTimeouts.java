package io.stanchion.node.config;

/**
 * How long a follower waits for a leader before it starts an election. The follower picks a random time between the two bounds.
 *
 * @param firstMinMillis replaces {@code minMillis} until the node has seen a leader since its start
 */
public record ElectionTimeouts(long minMillis, long maxMillis, long firstMinMillis) {
    /** The upper bound of the first election, in the same ratio to its lower bound as for later ones. */
    public long firstMaxMillis() {
        return Math.max(firstMinMillis + 1, firstMinMillis * maxMillis / minMillis);
    }
}
