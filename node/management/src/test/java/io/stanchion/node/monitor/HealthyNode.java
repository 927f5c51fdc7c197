package io.stanchion.node.monitor;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.gateway.net.MqttStatus;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.node.admin.ChannelInventory;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.node.digest.ComparisonStatus;
import io.stanchion.node.peer.PeerStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.ratis.LogClock;
import io.stanchion.raftsm.store.FetchStats;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A node without clients or messages that is as it should be. */
class HealthyNode implements NodeView {
    private final StanCounters streaming = new StanCounters();

    @Override
    public ComparisonStatus comparison() {
        return new ComparisonStatus(1, 0, 5, 0, "1.5.abc", "");
    }

    @Override
    public ConnectionLimits limits() {
        return ConnectionLimits.defaults();
    }

    @Override
    public Instant configLoadTime() {
        return Instant.EPOCH;
    }

    @Override
    public ServerTls tls() {
        return null;
    }

    @Override
    public Accounts accounts() {
        return new Accounts();
    }

    @Override
    public AdminConfig admin() {
        return AdminConfig.OPEN;
    }

    @Override
    public boolean hasRestrictedUser() {
        return authenticator().hasRestrictedUser();
    }

    @Override
    public Authenticator authenticator() {
        return Authenticator.OPEN;
    }

    @Override
    public int connectionsMax() {
        return 0;
    }

    @Override
    public String notReadyReason() {
        return "";
    }

    @Override
    public String closedReason() {
        return "";
    }

    @Override
    public String outdatedReason() {
        return "";
    }

    @Override
    public String role() {
        return "Leader";
    }

    @Override
    public String leader() {
        return "a";
    }

    @Override
    public FaultToleranceStatus faultTolerance() {
        return FaultToleranceStatus.OFF;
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
        return 1;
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
        return 1L << 40;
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
    public Instant lastBackup() {
        return Instant.EPOCH;
    }

    @Override
    public long raftLogBytes() {
        return 0;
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
        return MqttStatus.OFF;
    }

    @Override
    public WebSocketConfig webSocket() {
        return WebSocketConfig.OFF;
    }

    @Override
    public ReplicaView replica() {
        throw new UnsupportedOperationException("health has nothing to do with what is stored");
    }

    @Override
    public ChannelInventory inventory() {
        throw new UnsupportedOperationException("health has nothing to do with consumers");
    }

    @Override
    public Instant peerCertificateExpiry() {
        return null;
    }

    @Override
    public ConnectionDirectory connections() {
        throw new UnsupportedOperationException("health has nothing to do with clients");
    }

    @Override
    public List<PeerStatus> peers() {
        return List.of();
    }

    @Override
    public GatewayMetrics gateway() {
        throw new UnsupportedOperationException("health has nothing to do with clients");
    }

    @Override
    public StanCounters streaming() {
        return streaming;
    }
}
