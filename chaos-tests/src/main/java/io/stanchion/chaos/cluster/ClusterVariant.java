package io.stanchion.chaos.cluster;

import java.util.HashMap;
import java.util.Map;

/**
 * How the nodes of a round are deployed, independently of its fault.
 *
 * @param tls whether the nodes connect to each other with mutual TLS
 */
public record ClusterVariant(boolean tls, JvmProfile jvm) {
    public static final ClusterVariant PLAIN = new ClusterVariant(false, JvmProfile.QUICK);

    /** Nodes in network namespaces always use TLS: a node refuses plain connections on other addresses than loopback. */
    public ClusterVariant satisfying(ClusterRequirements needs) {
        return new ClusterVariant(tls || needs.hasNetworks(), jvm);
    }

    ClusterPlan applyTo(ClusterPlan plan) {
        Map<String, String> environment = new HashMap<>(plan.environment());
        environment.putAll(jvm.environment());
        return (tls ? plan.withTls() : plan).withEnvironment(environment);
    }
}
