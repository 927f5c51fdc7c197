package io.stanchion.node.cluster.discovery;

import io.stanchion.node.config.type.HostPort;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Addresses at which there may be a node. Their number is limited, and each expires unless it is repeated. Thread-safe. */
final class Hints {
    static final int ADDRESSES_MAX = 64;
    static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<HostPort, Long> addedNanos = new HashMap<>();

    /** Drops a new address if the limit is reached. */
    synchronized void add(HostPort address, long nowNanos) {
        if (addedNanos.size() < ADDRESSES_MAX || addedNanos.containsKey(address)) {
            addedNanos.put(address, nowNanos);
        }
    }

    synchronized Set<HostPort> current(long nowNanos) {
        addedNanos.values().removeIf(added -> nowNanos - added >= LIFETIME_NANOS);
        return Set.copyOf(addedNanos.keySet());
    }
}
