package io.stanchion.node.server;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Tells the nodes of this Raft group from all other servers. The cluster ID of streaming does not, because many installations have the
 * same one. The time of the first log entry, or of the last restore, does: it is equal on all nodes, and survives restarts. Thread-safe.
 */
final class ClusterIdentity {
    private static final int DIGITS = 16;

    private final String configuredName;
    private final String clusterId;
    private final LongSupplier foundedNanos;

    /** Kept here, because event loops ask for it, and a replica that copies a checkpoint has no origin meanwhile. */
    private volatile String id = "";

    /**
     * @param configuredName empty if the configuration gives this cluster no name
     * @param foundedNanos that time; 0 until this node has applied the first entry
     */
    ClusterIdentity(String configuredName, String clusterId, LongSupplier foundedNanos) {
        this.configuredName = configuredName;
        this.clusterId = clusterId;
        this.foundedNanos = foundedNanos;
    }

    /** Reads the identity from the replica, unless it is known already. Returns whether it is known now. May wait for apply. */
    boolean tryLoad() {
        long founded = id.isEmpty() ? foundedNanos.getAsLong() : 0;
        if (founded != 0) {
            UUID hash = UUID.nameUUIDFromBytes((clusterId + " " + founded).getBytes(StandardCharsets.UTF_8));
            id = hash.toString().replace("-", "").substring(0, DIGITS);
        }
        return !id.isEmpty();
    }

    /** Differs between two Raft groups, even if both are members of one NATS cluster. Empty until it is loaded. */
    String id() {
        return id;
    }

    /** The name by which other servers know this cluster. A generated name is empty until the identity is loaded. */
    String name() {
        return configuredName.isEmpty() && !id.isEmpty() ? "stanchion-" + id : configuredName;
    }
}
