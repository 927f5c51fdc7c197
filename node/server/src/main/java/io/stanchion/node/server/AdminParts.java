package io.stanchion.node.server;

import io.stanchion.node.admin.AdminCommands;
import io.stanchion.node.admin.AdminQueries;
import io.stanchion.node.admin.AdminService;
import io.stanchion.node.admin.ClientLocator;
import io.stanchion.node.admin.Inventory;
import io.stanchion.node.admin.NodeStatusCollector;
import io.stanchion.node.admin.StoredMessages;
import io.stanchion.node.admin.StreamInventory;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.delivery.AccountBuses;
import io.stanchion.node.delivery.Leadership;
import io.stanchion.node.server.jetstream.JetStreamNode;
import io.stanchion.node.server.jetstream.NodeJetStreamView;
import io.stanchion.proto.admin.NodeInfo;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the components from which administration and monitoring read channels, streams and consumers. */
final class AdminParts {
    private final NodeConfig config;
    private final LocalReplica replica;
    private final Inventory inventory;
    private final StreamInventory streams;

    /** @param jetStream null if JetStream is off */
    AdminParts(
            NodeConfig config,
            LocalReplica replica,
            Leadership leadership,
            AccountBuses paths,
            @Nullable JetStreamNode jetStream) {
        this.config = config;
        this.replica = replica;
        this.inventory = new Inventory(
                replica.machine().view(),
                replica.machine().messages(),
                leadership,
                new ClientLocator(config.cluster().nodeId(), paths),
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
    AdminService newService(ClusterPeers links, AdminCommands adminCommands, Supplier<NodeInfo> condition) {
        AdminQueries adminQueries = new AdminQueries(
                config.streaming().clusterId(),
                replica.machine().view(),
                inventory,
                streams,
                new StoredMessages(
                        replica.machine().view(), streams, replica.machine().messages()),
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

    Inventory inventory() {
        return inventory;
    }

    StreamInventory streams() {
        return streams;
    }
}
