package io.stanchion.node.server;

import io.stanchion.node.admin.AdminCommands;
import io.stanchion.node.admin.AdminQueries;
import io.stanchion.node.admin.AdminService;
import io.stanchion.node.admin.ChannelInventory;
import io.stanchion.node.admin.ClientLocator;
import io.stanchion.node.admin.NodeStatusCollector;
import io.stanchion.node.admin.OldServerStoppedCheck;
import io.stanchion.node.admin.StoredMessageReader;
import io.stanchion.node.admin.StreamInventory;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.FeatureLevelUpgrader;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.delivery.LeaderTermLifecycle;
import io.stanchion.node.server.jetstream.JetStreamNode;
import io.stanchion.node.server.jetstream.NodeJetStreamView;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.admin.NodeInfo;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the admin service, and the components from which administration and monitoring read channels, streams and consumers. */
final class AdminParts {
    private final NodeConfig config;
    private final LocalReplica replica;
    private final ClientTransport transport;
    private final StanNode stan;
    private final ChannelInventory inventory;
    private final StreamInventory streams;

    private volatile AdminConfig settings;

    /** @param jetStream null if JetStream is off */
    AdminParts(
            NodeContext node,
            ClientTransport transport,
            LeaderTermLifecycle leadership,
            StanNode stan,
            @Nullable JetStreamNode jetStream) {
        this.config = node.config();
        this.replica = node.replica();
        this.transport = transport;
        this.stan = stan;
        this.settings = config.admin();
        this.inventory = new ChannelInventory(
                replica.machine().view(),
                replica.machine().messages(),
                leadership,
                new ClientLocator(config.cluster().nodeId(), transport.paths()),
                this::logNanos);
        this.streams = new StreamInventory(
                new NodeJetStreamView(replica.machine(), jetStream),
                replica.machine().messages(),
                this::logNanos);
    }

    /** The log's clock. That clock does not advance while this node is a follower; the local time is close enough then. */
    private long logNanos() {
        long log = replica.machine().logClockNanos();
        return replica.raft().isLeader()
                ? log
                : Math.max(log, TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
    }

    /** @param condition the health of this node */
    AdminService newService(ClusterPeers links, FeatureLevelUpgrader level, Supplier<NodeInfo> condition) {
        StoredMessageReader messages = new StoredMessageReader(
                replica.machine().view(), streams, replica.machine().messages());
        AdminCommands adminCommands = new AdminCommands(
                replica.log(),
                new OldServerStoppedCheck(replica.importWait(), stan.access()::hasDuplicateServer),
                level,
                replica.machine().view(),
                streams,
                messages,
                replica::adminPublishRefusal,
                this::payloadMaxBytes,
                stan::moreAccounts);
        AdminQueries adminQueries = new AdminQueries(
                config.streaming().clusterId(),
                replica.machine().view(),
                inventory,
                streams,
                messages,
                replica.raft()::isHeardByMajority);
        NodeStatusCollector nodeStatusCollector = new NodeStatusCollector(
                config.streaming().clusterId(),
                config.cluster().nodeId(),
                replica.raft()::members,
                condition,
                links::isConnected,
                links::sendAdminRequest);
        return new AdminService(
                config.cluster().nodeId(),
                replica.raft(),
                adminQueries,
                adminCommands,
                nodeStatusCollector,
                links::sendAdminRequest);
    }

    /** A low {@code max_payload} does not restrict operators. */
    private int payloadMaxBytes() {
        int configured =
                Math.max(transport.gateway().limits().payloadMaxBytes(), LargeMessageReference.INLINE_BYTES_MAX);
        return Math.min(transport.bus().payloadMaxBytes(), configured);
    }

    void reconfigure(AdminConfig changed) {
        settings = settings.reloaded(changed);
    }

    AdminConfig settings() {
        return settings;
    }

    ChannelInventory inventory() {
        return inventory;
    }

    StreamInventory streams() {
        return streams;
    }
}
