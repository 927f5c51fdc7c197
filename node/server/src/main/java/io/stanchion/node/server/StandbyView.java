package io.stanchion.node.server;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.gateway.net.MqttStatus;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.node.admin.ChannelInventory;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.node.digest.ComparisonStatus;
import io.stanchion.node.monitor.FaultToleranceStatus;
import io.stanchion.node.monitor.NodeView;
import io.stanchion.node.monitor.SqlStatus;
import io.stanchion.node.peer.PeerStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.ratis.LogClock;
import io.stanchion.raftsm.ratis.ReplicaReader;
import io.stanchion.raftsm.store.FetchStats;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The view that monitoring has of a standby: a server without clients that has not opened its store.
 *
 * @param server a gateway without a port, for the configured limits and certificates
 */
record StandbyView(StandbyActivation activation, NatsServer server, AdminConfig admin, Instant configLoadTime)
        implements NodeView {
    @Override
    public String notReadyReason() {
        return activation.notServingReason();
    }

    @Override
    public String closedReason() {
        return activation.notServingReason();
    }

    @Override
    public String outdatedReason() {
        return activation.notServingReason();
    }

    @Override
    public String role() {
        return "Follower";
    }

    @Override
    public String leader() {
        return "";
    }

    @Override
    public FaultToleranceStatus faultTolerance() {
        return activation.status();
    }

    @Override
    public FetchStats fetches() {
        return FetchStats.NONE;
    }

    @Override
    public Optional<SqlStatus> sql() {
        return Optional.empty();
    }

    @Override
    public long appliedIndex() {
        return 0;
    }

    @Override
    public long entriesBehind() {
        return 0;
    }

    @Override
    public long bufferedBytes() {
        return 0;
    }

    @Override
    public long diskFreeBytes() {
        return 0;
    }

    @Override
    public long diskFreeMinBytes() {
        return 0;
    }

    @Override
    public boolean isDiskShort() {
        return false;
    }

    @Override
    public LogClock.Status clock() {
        return LogClock.Status.OK;
    }

    @Override
    public String secondCluster() {
        return "";
    }

    @Override
    public String alarm() {
        return "";
    }

    @Override
    public String quarantineReason() {
        return "";
    }

    @Override
    public ComparisonStatus comparison() {
        return new ComparisonStatus(0, 0, 0, -1, "", "");
    }

    @Override
    public long leaderChanges() {
        return 0;
    }

    @Override
    public int electionBackoff() {
        return 1;
    }

    @Override
    public long leadershipTransfers() {
        return 0;
    }

    @Override
    public long raftLogBytes() {
        return 0;
    }

    @Override
    public Instant lastBackup() {
        return Instant.EPOCH;
    }

    @Override
    public int connectedPeers() {
        return 0;
    }

    @Override
    public ClientAddresses clientAddresses() {
        return ClientAddresses.NONE;
    }

    @Override
    public MqttStatus mqtt() {
        return server.mqtt();
    }

    @Override
    public WebSocketConfig webSocket() {
        return server.webSocket();
    }

    @Override
    public ReplicaView replica() {
        return ReplicaReader.empty();
    }

    @Override
    public ChannelInventory inventory() {
        throw new IllegalStateException("a standby has no consumers");
    }

    @Override
    public GatewayMetrics gateway() {
        return server.metrics();
    }

    @Override
    public ConnectionDirectory connections() {
        return server.connections();
    }

    @Override
    public ConnectionLimits limits() {
        return server.limits();
    }

    @Override
    public int connectionsMax() {
        return server.connectionsMax();
    }

    @Override
    public Accounts accounts() {
        return server.accounts();
    }

    @Override
    public boolean hasRestrictedUser() {
        return server.hasRestrictedUser();
    }

    @Override
    public Authenticator authenticator() {
        return server.authenticator();
    }

    @Override
    public @Nullable ServerTls tls() {
        return server.tls();
    }

    @Override
    public @Nullable Instant peerCertificateExpiry() {
        return null;
    }

    @Override
    public List<PeerStatus> peers() {
        return List.of();
    }

    @Override
    public StanCounters streaming() {
        return new StanCounters();
    }
}
