package io.stanchion.chaos.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The host resources of one cluster (networks, disks, libc interposer, linked server), which are released on close. */
final class HostResources implements AutoCloseable {
    private ClusterPlan plan;
    private @Nullable NodeNetworks networks;
    private @Nullable NodeDisks disks;
    private @Nullable LibcInterposer libc;
    private @Nullable LinkedServer linked;
    private boolean hasJetStream;
    private boolean hasMqtt;
    private boolean isTiered;

    private HostResources(ClusterPlan plan) {
        this.plan = plan;
    }

    static HostResources none(ClusterPlan plan) {
        return new HostResources(plan);
    }

    static HostResources make(ClusterPlan plan, ClusterRequirements needs) {
        HostResources parts = new HostResources(plan);
        try {
            parts.make(needs);
            return parts;
        } catch (ClusterException e) {
            parts.close();
            Directories.tryDelete(plan.directory());
            throw e;
        }
    }

    private void make(ClusterRequirements needs) {
        if (needs.hasNetworks()) {
            List<String> ids = plan.nodes().stream().map(NodePlan::id).toList();
            NodeNetworks made = needs.has(ClusterRequirements.Part.LOSSY_LINKS)
                    ? NodeNetworks.createLossy(ids, plan.directory())
                    : NodeNetworks.create(ids);
            networks = made;
            plan = plan.at(made::addressOf);
        }
        if (needs.has(ClusterRequirements.Part.DISKS)) {
            disks = NodeDisks.create(plan.nodes());
        }
        if (needs.has(ClusterRequirements.Part.LIBC)) {
            libc = LibcInterposer.create(plan);
        }
        hasJetStream = needs.has(ClusterRequirements.Part.JETSTREAM);
        hasMqtt = needs.has(ClusterRequirements.Part.MQTT);
        isTiered = needs.has(ClusterRequirements.Part.TIERED_STORAGE);
        if (isTiered && !plan.objectDirectory().toFile().mkdirs()) {
            throw new ClusterException("cannot create " + plan.objectDirectory());
        }
        linked = needs.linkKind().map(LinkedServer::start).orElse(null);
    }

    ClusterPlan plan() {
        return plan;
    }

    String configurationOf(NodePlan node) {
        return (hasJetStream
                        ? "jetstream { domain: %s, expose: \"%s.>\" }\n"
                                .formatted(ClusterRequirements.JETSTREAM_DOMAIN, ClusterRequirements.EXPOSED_PREFIX)
                        : "")
                + (hasMqtt ? "mqtt { listen: \"" + node.host() + ":-1\" }\n" : "")
                + (isTiered
                        ? "tiered_storage { url: '%s', local_bytes: 4KB, object_bytes: 16KB, grace_period: '30s' }\n"
                                .formatted(plan.objectDirectory())
                        : "")
                + (linked == null ? "" : linked.links().ofNode(plan.nodes().indexOf(node)))
                + plan.configurationOf(node);
    }

    ProcessEnvironment environmentOf(NodePlan node) {
        ProcessEnvironment network = networks == null ? ProcessEnvironment.NONE : networks.environmentOf(node.id());
        Map<String, String> environment = new HashMap<>(plan.environment());
        environment.putAll(libc == null ? network.environment() : libc.environmentOf(node));
        return new ProcessEnvironment(network.prefix(), environment);
    }

    NodeNetworks networks() {
        if (networks == null) {
            throw new IllegalStateException("the nodes of this cluster have no networks of their own");
        }
        return networks;
    }

    NodeDisks disks() {
        if (disks == null) {
            throw new IllegalStateException("the nodes of this cluster have no disks of their own");
        }
        return disks;
    }

    LibcInterposer libc() {
        if (libc == null) {
            throw new IllegalStateException("the nodes of this cluster have no libc interposer");
        }
        return libc;
    }

    boolean isLinked() {
        return linked != null;
    }

    LinkedServer linked() {
        if (linked == null) {
            throw new IllegalStateException("this cluster is not linked to a nats-server");
        }
        return linked;
    }

    @Override
    public void close() {
        if (linked != null) {
            linked.close();
        }
        if (disks != null) {
            disks.close();
        }
        if (networks != null) {
            networks.close();
        }
    }
}
