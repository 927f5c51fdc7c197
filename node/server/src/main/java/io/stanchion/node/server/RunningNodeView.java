package io.stanchion.node.server;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.link.status.LinkCertificates;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.gateway.net.MqttStatus;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.ocsp.OcspStatistics;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.node.admin.ChannelInventory;
import io.stanchion.node.admin.StreamInventory;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.HealthCheck;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.node.digest.ComparisonStatus;
import io.stanchion.node.monitor.FaultToleranceStatus;
import io.stanchion.node.monitor.NodeView;
import io.stanchion.node.monitor.SqlStatus;
import io.stanchion.node.peer.PeerStatus;
import io.stanchion.node.storage.DirectorySize;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.ratis.LogClock;
import io.stanchion.raftsm.store.FetchStats;
import io.stanchion.raftsm.tier.TierMetrics;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The view that monitoring has of a node's components. */
record RunningNodeView(
        HealthCheck healthCheck,
        LocalReplica local,
        MembershipServices member,
        ClientServices clients,
        ClusterPeers links,
        NodeLinks serverLinks,
        FaultToleranceMember group,
        DirectorySize raftLogSize,
        TierMetrics tiers,
        Supplier<Instant> configLoaded)
        implements NodeView {
    @Override
    public String notReadyReason() {
        return healthCheck.notReadyReason();
    }

    @Override
    public String closedReason() {
        return healthCheck.closedReason();
    }

    @Override
    public String outdatedReason() {
        return healthCheck.outdatedReason();
    }

    @Override
    public String role() {
        return local.raft().role();
    }

    @Override
    public String leader() {
        return local.raft().leader();
    }

    @Override
    public FaultToleranceStatus faultTolerance() {
        return group.status(local.raft().isLeader());
    }

    @Override
    public FetchStats fetches() {
        return local.machine().fetchStats();
    }

    @Override
    public Optional<SqlStatus> sql() {
        return local.database().status();
    }

    @Override
    public long appliedIndex() {
        return local.raft().appliedIndex();
    }

    @Override
    public long entriesBehind() {
        return local.raft().entriesBehind();
    }

    @Override
    public long bufferedBytes() {
        return local.log().bufferedBytes();
    }

    @Override
    public long leaderChanges() {
        return clients.role().leaderChanges();
    }

    @Override
    public int electionBackoff() {
        return local.raft().electionBackoff();
    }

    @Override
    public long leadershipTransfers() {
        return local.raft().leadershipTransfers();
    }

    @Override
    public Instant lastBackup() {
        return links.lastBackup();
    }

    @Override
    public long raftLogBytes() {
        return raftLogSize.bytes();
    }

    @Override
    public long diskFreeBytes() {
        return member.disk().freeBytes();
    }

    @Override
    public long diskFreeMinBytes() {
        return member.disk().lowBytes();
    }

    @Override
    public boolean isDiskShort() {
        return member.disk().isShort();
    }

    @Override
    public LogClock.Status clock() {
        return local.machine().clock().status();
    }

    @Override
    public String secondCluster() {
        return member.discovery().warning();
    }

    @Override
    public String alarm() {
        return member.quarantine().alarm();
    }

    @Override
    public String quarantineReason() {
        return healthCheck.quarantineReason();
    }

    @Override
    public ComparisonStatus comparison() {
        return member.comparison().status();
    }

    @Override
    public int connectedPeers() {
        return links.connectedPeers();
    }

    @Override
    public ClientAddresses clientAddresses() {
        return clients.gateway().allAddresses();
    }

    @Override
    public Instant configLoadTime() {
        return configLoaded.get();
    }

    @Override
    public MqttStatus mqtt() {
        return clients.gateway().mqtt();
    }

    @Override
    public WebSocketConfig webSocket() {
        return clients.gateway().webSocket();
    }

    @Override
    public ReplicaView replica() {
        return local.machine().view();
    }

    @Override
    public ChannelInventory inventory() {
        return clients.adminParts().inventory();
    }

    @Override
    public Optional<StreamInventory> jetStream() {
        return clients.jetStream() == null
                ? Optional.empty()
                : Optional.of(clients.adminParts().streams());
    }

    @Override
    public ConnectionDirectory connections() {
        return clients.gateway().connections();
    }

    @Override
    public ConnectionLimits limits() {
        return clients.gateway().limits();
    }

    @Override
    public int connectionsMax() {
        return clients.gateway().connectionsMax();
    }

    @Override
    public Accounts accounts() {
        return clients.gateway().accounts();
    }

    @Override
    public AdminConfig admin() {
        return clients.adminParts().settings();
    }

    @Override
    public boolean hasRestrictedUser() {
        return clients.gateway().hasRestrictedUser();
    }

    @Override
    public Authenticator authenticator() {
        return clients.gateway().authenticator();
    }

    @Override
    public @Nullable ServerTls tls() {
        return clients.gateway().tls();
    }

    @Override
    public @Nullable Instant peerCertificateExpiry() {
        return links.tls().expiry();
    }

    @Override
    public List<PeerStatus> peers() {
        return links.peers();
    }

    @Override
    public ServerLinksStatus network() {
        return serverLinks.status();
    }

    @Override
    public OcspStatistics ocsp() {
        return clients.gateway().state().ocsp().statistics();
    }

    @Override
    public LinkCertificates linkCertificates() {
        return serverLinks.certificates();
    }

    @Override
    public Optional<LinkStatus> disconnectLeaf(long id) {
        return serverLinks.context().links().disconnect(LinkProtocol.LEAF, id);
    }

    @Override
    public StanCounters streaming() {
        return clients.counters();
    }

    @Override
    public GatewayMetrics gateway() {
        return clients.gateway().metrics();
    }

    @Override
    public Map<String, LargeMessageMemory.Usage> largeMessages() {
        return Map.of(
                "clients",
                clients.transport().largeMessages(),
                "disk",
                streaming().largeDeliveries(),
                "nodes",
                links.largeMessages());
    }
}
