package io.stanchion.node.server.jetstream;

import io.stanchion.gateway.jetstream.JetStreamService;
import io.stanchion.gateway.mqtt.MqttService;
import io.stanchion.gateway.service.StreamAccess;
import org.jspecify.annotations.Nullable;

/** The cluster as MQTT sees it. Thread-safe. */
record MqttCluster(
        String name, JetStreamParts parts, StreamCatalog catalog, RaftGroupInfo group, ConfiguredJetStream configured)
        implements MqttService.Cluster {
    @Override
    public int nodeCount() {
        return group.nodeCount();
    }

    @Override
    public boolean isLeader() {
        return parts.raft().isLeaderReady();
    }

    @Override
    public boolean isEnabledIn(String account) {
        return configured.isEnabledIn(account);
    }

    @Override
    public @Nullable StreamAccess streamsOf(String account) {
        JetStreamService service = catalog.services().get(account);
        return service == null ? null : service.newAccess();
    }
}
