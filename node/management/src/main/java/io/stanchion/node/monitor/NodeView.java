package io.stanchion.node.monitor;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.link.status.LinkCertificates;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.gateway.net.MqttStatus;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.ocsp.OcspStatistics;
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
import io.stanchion.raftsm.tier.TierMetrics;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What monitoring can read from a running node. Thread-safe. */
public interface NodeView {
    /** Why this node cannot do everything that clients may ask for, in a few words; empty if it can. */
    String notReadyReason();

    /** Why this node should get no clients at all, in a few words; empty if it should, even if they cannot publish. */
    String closedReason();

    /** Why this node may still lack something that was stored before it started, in a few words; empty once it has everything. */
    String outdatedReason();

    /** Leader, Follower or Candidate. */
    String role();

    /** Empty if no leader is known. */
    String leader();

    FaultToleranceStatus faultTolerance();

    long appliedIndex();

    /** Number of log entries that this node knows to be committed but has not applied yet. */
    long entriesBehind();

    /** Size of the requests of this node's clients that wait to be appended to the log. */
    long bufferedBytes();

    /** Free bytes on the disk of the data directory. */
    long diskFreeBytes();

    /** How much should be free there: {@code disk_free_min}, or less on a small disk. */
    long diskFreeMinBytes();

    /** Whether less is free there. */
    boolean isDiskShort();

    /** Why this node's data is not trusted; empty if it is. */
    String quarantineReason();

    /** The alarm that the cluster has lost committed entries; empty if there is none. */
    String alarm();

    /** The warning that another cluster has the same ID; empty if there is none. */
    String secondCluster();

    LogClock.Status clock();

    /** Empty unless this node leads and has an SQL database. */
    Optional<SqlStatus> sql();

    /** The reads of offloaded messages. */
    FetchStats fetches();

    /** The result of comparing this replica with the others. */
    ComparisonStatus comparison();

    /** How often the leader has changed since this node started. */
    long leaderChanges();

    /** How often this node has transferred its leadership. */
    long leadershipTransfers();

    /** By how much the configured election timeouts are multiplied at present. */
    int electionBackoff();

    /** Size of the Raft log on disk. */
    long raftLogBytes();

    /** When a backup of the cluster was last reported to this node; the epoch if none was since its start. */
    Instant lastBackup();

    int connectedPeers();

    /** All nodes that clients can connect to. */
    ClientAddresses clientAddresses();

    /** When the current configuration was loaded. */
    Instant configLoadTime();

    /** The port for WebSockets. A reload of the configuration can change its settings. */
    WebSocketConfig webSocket();

    MqttStatus mqtt();

    /** The stored channels, sessions and subscriptions. */
    ReplicaView replica();

    /** What the leader knows of consumers. Only this can block, for some seconds at most. */
    ChannelInventory inventory();

    GatewayMetrics gateway();

    ConnectionDirectory connections();

    /** Limits of client connections. A reload of the configuration can change them. */
    ConnectionLimits limits();

    int connectionsMax();

    Accounts accounts();

    /** Who may administer this node. A reload of the configuration can change it. */
    AdminConfig admin();

    /** Who may connect. A reload of the configuration can change it. */
    Authenticator authenticator();

    /** Whether a user of any port has permissions. Then the pages hide inboxes. */
    boolean hasRestrictedUser();

    /** The certificate of this node for clients and monitoring, which a reload can change; null if there is none. */
    @Nullable
    ServerTls tls();

    /** The expiry time of this node's peer certificate; null if there is none, or it never expires. */
    @Nullable
    Instant peerCertificateExpiry();

    /** The other nodes of the cluster, connected or not. */
    List<PeerStatus> peers();

    /** The links to other NATS servers. */
    default ServerLinksStatus network() {
        return ServerLinksStatus.NONE;
    }

    /** All zero without tiered storage. */
    default TierMetrics tiers() {
        return new TierMetrics();
    }

    default LinkCertificates linkCertificates() {
        return LinkCertificates.NONE;
    }

    default OcspStatistics ocsp() {
        return OcspStatistics.NONE;
    }

    /** Closes the leaf link with this ID. Returns its last status; empty if there is no such link. */
    default Optional<LinkStatus> disconnectLeaf(long id) {
        return Optional.empty();
    }

    StanCounters streaming();

    /** Empty unless the configuration of this node turns JetStream on. */
    default Optional<StreamInventory> jetStream() {
        return Optional.empty();
    }

    /** The memory for large messages, by the name of their source. */
    default Map<String, LargeMessageMemory.Usage> largeMessages() {
        return Map.of();
    }
}
