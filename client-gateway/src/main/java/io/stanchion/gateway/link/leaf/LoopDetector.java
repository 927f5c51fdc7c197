package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.LoopMarker;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Detects a cycle of leaf links in one account. Each server announces a {@link LoopMarker}, which returns to it only through a cycle.
 * Immutable.
 *
 * <p>A cycle may leave our cluster at one node and return at another. So the markers of our nodes have a common prefix, by which each node
 * recognises all of them.
 */
final class LoopDetector {
    /** How long a spoke waits before it dials again. */
    static final long DELAY_MILLIS = 30_000;

    /** A nats-server recognises the error by these words. */
    static final String ERROR = "Loop detected";

    private final String account;
    private final Subject clusterPrefix;
    private final Subject marker;

    /**
     * @param cluster equal on all nodes of this cluster, and on no other server
     * @param node from {@link Nuid}, equal for all links of this node
     */
    LoopDetector(String cluster, String node, String account) {
        this.account = account;
        byte[] name = (cluster + "\n" + account).getBytes(StandardCharsets.UTF_8);
        String prefix =
                LoopMarker.PREFIX + UUID.nameUUIDFromBytes(name).toString().replace("-", "");
        this.clusterPrefix = Subject.of(prefix);
        this.marker = Subject.of(prefix + node);
    }

    /** The marker of this node. */
    Subject marker() {
        return marker;
    }

    boolean isOfThisCluster(Subject pattern) {
        return pattern.startsWith(clusterPrefix);
    }

    String error() {
        return ERROR + " for leafnode account=\"" + account + "\". Delaying attempt to reconnect for "
                + DELAY_MILLIS / 1000 + "s";
    }
}
