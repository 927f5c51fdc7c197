package io.stanchion.gateway.core.router;

import java.util.Set;

/**
 * The clusters behind gateways that are left out of the transit of one link to a hub. Both sets are empty unless there is a cycle.
 *
 * @param notTo the clusters that get no messages of the hub from this node
 * @param notFrom the clusters whose messages this node does not pass to the hub
 */
public record HubTransit(Set<String> notTo, Set<String> notFrom) {
    public static final HubTransit ALL = new HubTransit(Set.of(), Set.of());
}
