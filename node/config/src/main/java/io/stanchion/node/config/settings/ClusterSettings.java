package io.stanchion.node.config.settings;

import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings in {@code streaming.cluster}: members, elections, and the security of the peer ports. */
final class ClusterSettings {
    static final Setting<Boolean> CLUSTERED =
            cluster("", ValueTypes.BOOL, false, "run as a member of a cluster", "clustered");
    static final Setting<String> NODE_ID =
            cluster("node_id", ValueTypes.NAME, "", "name of this node", "cluster_node_id");
    static final Setting<Peers> PEERS =
            cluster("peers", Peers.TYPE, null, "all members: a=host:port,b=host:port,...", "cluster_peers");
    static final Setting<Boolean> BOOTSTRAP = cluster(
            "bootstrap",
            ValueTypes.BOOL,
            false,
            "without peers: found the cluster if there is none",
            "cluster_bootstrap");
    static final Setting<Integer> BOOTSTRAP_EXPECT = cluster(
            "bootstrap_expect",
            ValueTypes.count(0, 99),
            0,
            "members before a new cluster serves clients; 0 to follow the routes",
            "cluster_bootstrap_expect");
    static final Setting<List<String>> BOOTSTRAP_WITHOUT = cluster(
            "bootstrap_without",
            new StringListType("a list like [\"c\"] or [\"10.0.0.3:6222\"]"),
            List.of(),
            "peers or routes that need not answer before a new cluster is founded",
            "cluster_bootstrap_without");
    static final Setting<Duration> BOOTSTRAP_WAIT = cluster(
            "bootstrap_wait",
            ValueTypes.duration(Duration.ZERO),
            Duration.ofSeconds(5),
            "looking for a cluster before founding one");
    static final Setting<List<String>> SEEDS = cluster(
            "seeds",
            new StringListType("a list like [\"10.0.0.1:6222\", ...]"),
            List.of(),
            "without peers: host:port,... of nodes to join, instead of routes",
            "cluster_seeds");
    static final Setting<Integer> PEER_PORT = cluster(
            "peer_port", ValueTypes.PEER_PORT, 0, "without peers: port for the other nodes, instead of the route port");
    static final Setting<Integer> RAFT_PORT = cluster(
            "raft_port",
            ValueTypes.PEER_PORT,
            0,
            "for the Raft log; if not given, the peer port + 1, or + 10000 without peers");
    static final Setting<String> CLUSTER_LISTEN =
            cluster("listen", ValueTypes.TEXT, "", "address for the peers; the host in peers if not given");
    static final Setting<Duration> ELECTION_TIMEOUT_MIN = cluster(
            "election_timeout_min",
            ValueTypes.duration(Duration.ofMillis(50)),
            Duration.ofMillis(300),
            "without a leader before a vote");
    static final Setting<Duration> ELECTION_TIMEOUT_MAX = cluster(
            "election_timeout_max",
            ValueTypes.duration(Duration.ofMillis(50)),
            Duration.ofMillis(600),
            "without a leader before a vote");
    static final Setting<Duration> ELECTION_TIMEOUT_FIRST = cluster(
            "election_timeout_first",
            ValueTypes.duration(Duration.ofMillis(50)),
            Duration.ZERO,
            "the same after the start of a node; election_timeout_min if not given");
    static final Setting<Duration> COMPARE_INTERVAL = cluster(
            "compare_interval",
            ValueTypes.duration(Duration.ZERO),
            Duration.ofSeconds(20),
            "between two comparisons of the replicas, 0 for none");
    static final Setting<Boolean> ALLOW_ADD_REMOVE_NODE = cluster(
            "allow_add_remove_node",
            ValueTypes.BOOL,
            false,
            "clients may request that nodes are removed and added",
            "cluster_allow_add_remove_node");

    static final Setting<Secret> PEER_SECRET = cluster(
            ReloadScope.PEERS,
            "secret",
            ValueTypes.SECRET,
            Secret.NONE,
            "the same on all nodes; refuses peers that do not have it");
    static final Setting<String> PEER_CERT_FILE =
            peerTls("cert_file", "file with the certificate of this node for the others, instead of a secret");
    static final Setting<String> PEER_KEY_FILE = peerTls("key_file", "file with the key of this certificate");
    static final Setting<String> PEER_CA_FILE =
            peerTls("ca_file", "file with the authority that signs the certificates of all nodes");

    static final Setting<Duration> RAFT_HEARTBEAT_TIMEOUT = cluster(
            "raft_heartbeat_timeout",
            ValueTypes.duration(Duration.ofMillis(50)),
            null,
            "without a leader before a vote; up to twice as long");
    static final Setting<Boolean> RAFT_LOGGING = cluster(
            ReloadScope.LOG,
            "raft_logging",
            ValueTypes.BOOL,
            false,
            "log what the Raft library does",
            "cluster_raft_logging");

    static final List<Setting<?>> ALL = List.of(
            CLUSTERED,
            NODE_ID,
            PEERS,
            BOOTSTRAP,
            BOOTSTRAP_EXPECT,
            BOOTSTRAP_WITHOUT,
            BOOTSTRAP_WAIT,
            SEEDS,
            PEER_PORT,
            RAFT_PORT,
            CLUSTER_LISTEN,
            ELECTION_TIMEOUT_MIN,
            ELECTION_TIMEOUT_MAX,
            ELECTION_TIMEOUT_FIRST,
            COMPARE_INTERVAL,
            ALLOW_ADD_REMOVE_NODE,
            PEER_SECRET,
            PEER_CERT_FILE,
            PEER_KEY_FILE,
            PEER_CA_FILE,
            RAFT_HEARTBEAT_TIMEOUT,
            RAFT_LOGGING);

    private ClusterSettings() {}

    /** Whether this is a cluster node that discovers the others, because it has no {@code peers}. */
    static boolean isAutoConfigured(SettingValues values) {
        Peers peers = values.find(PEERS);
        return values.get(CLUSTERED) && (peers == null || peers.members().isEmpty());
    }

    private static <T> Setting<T> cluster(
            String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return Setting.of(Section.CLUSTER, ReloadScope.RESTART, names, type, preset, about, flags);
    }

    private static <T> Setting<T> cluster(
            ReloadScope scope, String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return Setting.of(Section.CLUSTER, scope, names, type, preset, about, flags);
    }

    private static Setting<String> peerTls(String name, String about) {
        return Setting.of(Section.CLUSTER_TLS, ReloadScope.PEERS, name, ValueTypes.TEXT, "", about);
    }
}
