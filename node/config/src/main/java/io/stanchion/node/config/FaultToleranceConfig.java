package io.stanchion.node.config;

import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.Secret;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fault-tolerance group of this server.
 *
 * @param group its name; empty if there is none
 * @param hasStandbys whether the members are processes that take turns on one store. False in a Raft cluster, which only reports its leader
 *     as active
 * @param secret authenticates the probe for rivals; may be empty
 * @param routeListener where this member answers the probe; null if it does not listen
 * @param routes where the other members answer the probe; may include this member
 * @param isAdvertised whether the active server may tell its clients the address of this member
 */
public record FaultToleranceConfig(
        String group,
        boolean hasStandbys,
        Secret secret,
        @Nullable HostPort routeListener,
        List<HostPort> routes,
        boolean isAdvertised) {
    public boolean isOn() {
        return !group.isEmpty();
    }
}
