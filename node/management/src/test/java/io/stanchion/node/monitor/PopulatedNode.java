package io.stanchion.node.monitor;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.gateway.net.MqttStatus;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.node.admin.ChannelInventory;
import io.stanchion.node.admin.StreamInventory;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.node.digest.ComparisonStatus;
import io.stanchion.node.peer.PeerStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.ratis.LogClock;
import io.stanchion.raftsm.store.FetchStats;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A follower with a real gateway and a {@link PopulatedReplica}. */
public final class PopulatedNode implements NodeView {
    private final NatsServer gateway;
    String disagreement = "";

    String notReady = "no leader";
    String closed = "no leader";
    String outdated = "";
    String role = "Follower";
    String leader = "";
    Optional<StreamInventory> jetStream = Optional.empty();
    ServerLinksStatus network = ServerLinksStatus.NONE;
    private final StanCounters streaming = new StanCounters();

    public PopulatedNode(NatsServer gateway) {
        this.gateway = gateway;
        streaming.onDelivered(3, 300);
    }

    @Override
    public ServerLinksStatus network() {
        return network;
    }

    @Override
    public String notReadyReason() {
        return notReady;
    }

    @Override
    public String closedReason() {
        return closed;
    }

    @Override
    public String outdatedReason() {
        return outdated;
    }

    @Override
    public String role() {
        return role;
    }

    @Override
    public String leader() {
        return leader;
    }

    @Override
    public Optional<StreamInventory> jetStream() {
        return jetStream;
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
        return 1L << 30;
    }

    @Override
    public long diskFreeMinBytes() {
        return 1L << 28;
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
        return new ComparisonStatus(4, 1, 77, 3, "1.5.abc", disagreement);
    }

    @Override
    public long leaderChanges() {
        return 3;
    }

    @Override
    public int electionBackoff() {
        return 4;
    }

    @Override
    public long leadershipTransfers() {
        return 2;
    }

    @Override
    public Instant lastBackup() {
        return Instant.EPOCH;
    }

    @Override
    public long raftLogBytes() {
        return 4_096;
    }

    @Override
    public int connectedPeers() {
        return 1;
    }

    @Override
    public List<PeerStatus> peers() {
        Instant since = Instant.parse("2024-05-02T09:00:00Z");
        PeerStatus.Count received = new PeerStatus.Count(3, 30);
        PeerStatus.Count sent = new PeerStatus.Count(4, 40);
        return List.of(
                new PeerStatus("b", "10.0.0.2", 6222, true, since, 7, received, sent),
                new PeerStatus("c", "10.0.0.3", 6222, false, null, 0, received, sent));
    }

    @Override
    public ClientAddresses clientAddresses() {
        return gateway.allAddresses();
    }

    @Override
    public Instant configLoadTime() {
        return Instant.parse("2024-05-01T11:00:00Z");
    }

    @Override
    public MqttStatus mqtt() {
        return MqttStatus.OFF;
    }

    @Override
    public WebSocketConfig webSocket() {
        return gateway.webSocket();
    }

    @Override
    public ReplicaView replica() {
        return new PopulatedReplica();
    }

    @Override
    public ChannelInventory inventory() {
        throw new UnsupportedOperationException("only the leader knows its consumers");
    }

    @Override
    public Instant peerCertificateExpiry() {
        return Instant.ofEpochSecond(2_000_000_000);
    }

    @Override
    public GatewayMetrics gateway() {
        return gateway.metrics();
    }

    @Override
    public ConnectionLimits limits() {
        return gateway.limits();
    }

    @Override
    public ServerTls tls() {
        return null;
    }

    @Override
    public Accounts accounts() {
        return gateway.accounts();
    }

    @Override
    public AdminConfig admin() {
        return AdminConfig.OPEN;
    }

    @Override
    public boolean hasRestrictedUser() {
        return gateway.hasRestrictedUser();
    }

    @Override
    public Authenticator authenticator() {
        return gateway.authenticator();
    }

    @Override
    public int connectionsMax() {
        return gateway.connectionsMax();
    }

    @Override
    public ConnectionDirectory connections() {
        return gateway.connections();
    }

    @Override
    public StanCounters streaming() {
        return streaming;
    }
}
