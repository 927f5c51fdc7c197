package io.stanchion.gateway.link;

import io.stanchion.gateway.core.router.HopKind;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * The links of all nodes that lead to the same clients.
 *
 * @param name the same on all nodes, and different for each group. It is stored in the log
 * @param hasServingNode whether the other side can send one request to several nodes, so that only one node may serve it
 */
public record LinkGroup(String name, boolean hasServingNode) {
    private static final int LENGTH_MAX = 160;
    private static final String DIALLING_HUBS = "hubs that dial account ";

    /**
     * All hubs of one account form one group. Different URLs may lead to the same hub, and two serving nodes would store its publishes twice.
     *
     * @param peer see {@link LinkServingCoordinator#open}
     */
    static LinkGroup of(HopKind kind, String peer) {
        return switch (kind) {
            case HUB -> new LinkGroup(shortened("hubs of account " + peer), true);
            case ROUTE -> new LinkGroup("routes", true);
            case LEAF -> new LinkGroup(shortened("leaf " + peer), false);
            case SUPER_CLUSTER -> new LinkGroup(shortened("gateway " + peer), false);
            case LOCAL, MESH -> throw new IllegalArgumentException("not a link: " + kind);
        };
    }

    /** Any user can open such links, so they must not affect the hubs of the configuration. */
    public static LinkGroup ofDiallingHubs(String account) {
        return new LinkGroup(shortened(DIALLING_HUBS + account), true);
    }

    /** Whether a node with more of these links is a better leader. A user must not be able to move the leadership. */
    public boolean attractsLeader() {
        return !name.startsWith(DIALLING_HUBS);
    }

    /** Replaces the end of a long name by a hash. */
    static String shortened(String name) {
        if (name.length() <= LENGTH_MAX) {
            return name;
        }
        String hash =
                UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
        return name.substring(0, LENGTH_MAX - hash.length()) + hash;
    }
}
