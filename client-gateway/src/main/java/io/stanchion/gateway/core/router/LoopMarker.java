package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Base62Hash;
import io.stanchion.gateway.core.Subject;
import java.util.UUID;

/**
 * A subject {@code $LDS.<id>}, which a server announces on its leaf links to detect a loop. A server that receives its own marker closes
 * that link, so anybody who knows a marker can disconnect its owner.
 *
 * <p>Therefore a spoke is told another server's marker only if the spoke has announced that marker itself, and a second link has too.
 * That still reveals a loop: markers travel towards the hubs, and either return to their owner or meet on two paths.
 */
public final class LoopMarker {
    public static final String PREFIX = "$LDS.";
    private static final Subject START = Subject.of(PREFIX);
    private static final Subject TRANSIT_START = Subject.of(PREFIX + "GW.");
    private static final Subject HUB_START = Subject.of(PREFIX + "HUB.");
    private static final int CLUSTER_HASH_CHARS = 8;

    /** Says that the announcing cluster is part of a cycle through one of its hubs. It travels like a marker {@link #ofHub of a hub}. */
    public static final Subject IN_CYCLE = Subject.of(HUB_START + "cycle");

    /** Also says that its link to that hub denies some messages, so the other spokes should pass the hub's messages on. It returns none to the hub. */
    public static final Subject LIMITED_IN_CYCLE = Subject.of(HUB_START + "limited");

    private LoopMarker() {}

    /** Whether this is the marker of any server. */
    public static boolean isMarker(Subject pattern) {
        return pattern.startsWith(START);
    }

    /** A marker that reveals a cycle through a hub and the gateway to one cluster. It closes no link. */
    public static Subject ofTransit(String cluster, UUID id) {
        return Subject.of(startOfTransit(cluster) + id);
    }

    /** See {@link #ofTransit}. */
    static boolean isFor(String cluster, Subject transitMarker) {
        return transitMarker.startsWith(Subject.of(startOfTransit(cluster)));
    }

    private static String startOfTransit(String cluster) {
        return TRANSIT_START + Base62Hash.of(cluster, CLUSTER_HASH_CHARS) + ".";
    }

    /** A marker that names a hub. Anybody can compute it, so it travels only over a gateway connection between two Stanchion nodes. */
    public static Subject ofHub(UUID id) {
        return Subject.of(HUB_START.toString() + id);
    }

    /** See {@link #ofHub}. */
    public static boolean isOfHub(Subject pattern) {
        return pattern.startsWith(HUB_START);
    }

    public static boolean isOfTransit(Subject pattern) {
        return pattern.startsWith(TRANSIT_START);
    }
}
