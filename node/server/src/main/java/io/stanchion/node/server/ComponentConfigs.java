package io.stanchion.node.server;

import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.wire.ApiLevel;
import io.stanchion.memory.MemoryPool;
import io.stanchion.node.cluster.ConfiguredMembers;
import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.delivery.DeadLetterRules;
import io.stanchion.node.delivery.LeaderSettings;
import io.stanchion.node.monitor.NodeInfo;
import io.stanchion.node.raft.BatchSettings;
import io.stanchion.node.raft.RaftSettings;
import io.stanchion.proto.command.ChannelLimitsProto;
import io.stanchion.proto.command.SettingsProto;
import java.io.IOException;
import java.time.Instant;

/** Translates the configuration into the settings of each component. */
final class ComponentConfigs {
    /** For a standalone leader. No other node can be elected, so the leader checks rarely, and an idle node sleeps longer. */
    private static final int STANDALONE_ELECTION_MILLIS = 2_000;

    private ComponentConfigs() {}

    static BatchSettings log(NodeConfig config) {
        StreamingConfig.LogBudget log = config.streaming().log();
        return new BatchSettings(
                Math.toIntExact(log.batchBytesMax()),
                log.batchCommandsMax(),
                log.batchesInFlightMax(),
                BatchSettings.DEFAULTS.pipelinedBytesMin(),
                HeapRequirement.bytes(config, config.memory(), MemoryPool.PARKED_REQUESTS),
                BatchSettings.DEFAULTS.timeoutMillis(),
                config.streaming().external().isOn(),
                config.memory().bytes(MemoryPool.PARKED_OVERRUN));
    }

    static RaftSettings raft(NodeConfig config) {
        ClusterConfig cluster = config.cluster();
        return new RaftSettings(
                config.streaming().clusterId(),
                cluster.nodeId(),
                cluster.isStandalone() ? "127.0.0.1" : cluster.listenHost(),
                ConfiguredMembers.all(config),
                cluster.discovery().isOn(),
                config.store() == NodeConfig.Store.FILE,
                cluster.elections());
    }

    static NodeInfo.Monitor monitor(NodeConfig config) {
        NodeConfig.MonitorConfig http = config.monitor();
        return new NodeInfo.Monitor(new NodeInfo.Address(http.host(), http.port()), http.secure(), http.basePath());
    }

    static NodeInfo nodeInfo(NodeConfig config, NatsServer server, String streamingId) {
        GatewayConfig clients = config.gateway();
        return new NodeInfo(
                new NodeInfo.Names(
                        server.serverId(),
                        server.serverName(),
                        streamingId,
                        config.streaming().clusterId(),
                        config.cluster().nodeId()),
                ProgramName.VERSION,
                ApiLevel.NATS_VERSION,
                new NodeInfo.Address(clients.host(), server.port()),
                storeType(config),
                config.cluster().isConfigured(),
                config.monitor().metricsMax(),
                Instant.now(),
                config.memory());
    }

    /** The running configuration, updated with the client settings that a reload can change. */
    static GatewayConfig reloaded(GatewayConfig running, GatewayConfig next) throws IOException {
        ConnectionLimits limits = next.limits();
        long pendingMaxBytes = running.limits().pendingMaxBytes();
        if (limits.payloadMaxBytes() > pendingMaxBytes) {
            throw new IOException("max_payload must not be greater than max_pending, which is " + pendingMaxBytes
                    + " until this node is restarted");
        }
        return running.toBuilder()
                .clientAdvertise(next.clientAdvertise())
                .proxyProtocol(next.proxyProtocol())
                .authenticator(next.authenticator())
                .ocsp(new OcspSettings(
                        next.ocsp().stapling(),
                        next.ocsp().cache(),
                        running.ocsp().directory()))
                .tls(next.tls())
                .webSocket(reloaded(running.webSocket(), next.webSocket()))
                .mqtt(next.mqtt())
                .connectionsMax(next.connectionsMax())
                .tracedBytesMax(next.tracedBytesMax())
                .limits(running.limits()
                        .withPayloadMaxBytes(limits.payloadMaxBytes())
                        .withControlLineMaxBytes(limits.controlLineMaxBytes())
                        .withPings(limits.pingIntervalMillis(), limits.pingsOutMax())
                        .withWriteDeadlineMillis(limits.writeDeadlineMillis()))
                .build();
    }

    private static WebSocketConfig reloaded(WebSocketConfig running, WebSocketConfig next) {
        boolean isSwitched = running.isOn() != next.isOn(); // until a restart the port stays as it is
        return isSwitched ? running : next.withAddress(running.host(), running.port());
    }

    /** The store type as nats-streaming-server names it in {@code storez}. */
    private static String storeType(NodeConfig config) {
        return (config.cluster().isConfigured() ? "RAFT_" : "") + config.store();
    }

    static LeaderSettings leader(NodeConfig config) {
        StreamingConfig streaming = config.streaming();
        StreamingConfig.Limits limits = streaming.limits();
        SettingsProto.Builder machine = SettingsProto.newBuilder()
                .setMaxChannels(limits.channelsMax())
                .setMaxSubscriptions(limits.subscriptionsMax())
                .setMaxMessages(limits.messagesMax())
                .setMaxBytes(limits.bytesMax())
                .setMaxAgeNanos(limits.ageNanosMax())
                .setMaxInactivityNanos(limits.inactivityNanosMax())
                .setHeartbeatFailCount(streaming.heartbeats().failCount())
                .setPartitioning(streaming.partitioning())
                .setReplaceDurable(streaming.replaceDurable())
                .setAckWaitMillis(streaming.ackWaitMillis())
                .setMaxMemoryBytes(
                        HeapRequirement.budgetBytes(config, config.memory().totalBytes()));
        limits.special().forEach(special -> machine.addChannelLimits(limits(special)));
        return LeaderSettings.of(
                        machine.build(),
                        streaming.heartbeats().intervalMillis(),
                        streaming.heartbeats().timeoutMillis(),
                        config.cluster().isStandalone()
                                ? STANDALONE_ELECTION_MILLIS
                                : config.cluster().elections().minMillis())
                .withQueueGroupPrefetch(streaming.queueGroupPrefetch())
                .with(new DeadLetterRules(
                        streaming.deadLetters().stream()
                                .map(ComponentConfigs::rule)
                                .toList(),
                        config.jetStream().deadLetters().stream()
                                .map(rule -> new DeadLetterRules.StreamRule(
                                        rule.account(), rule.stream(), rule.consumer(), rule.target()))
                                .toList()));
    }

    private static DeadLetterRules.Rule rule(StreamingConfig.DeadLetterRule rule) {
        return new DeadLetterRules.Rule(
                rule.channel(), rule.durable(), rule.queue(), rule.deliveriesMax(), rule.target());
    }

    private static ChannelLimitsProto limits(StreamingConfig.ChannelLimits special) {
        return ChannelLimitsProto.newBuilder()
                .setPattern(special.pattern())
                .setMaxSubscriptions(special.subscriptionsMax())
                .setMaxMessages(special.messagesMax())
                .setMaxBytes(special.bytesMax())
                .setMaxAgeNanos(special.ageNanosMax())
                .setMaxInactivityNanos(special.inactivityNanosMax())
                .build();
    }
}
