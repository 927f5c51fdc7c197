package io.stanchion.node.config.settings;

import io.stanchion.gateway.external.ServerUrl;
import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.DiscoveryConfig;
import io.stanchion.node.config.io.OldFileStoreDetector;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.HostPort;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Completes and checks the configuration of a cluster node without {@code peers}. */
public final class DiscoveryConfigBuilder {
    /** Not the next port, as with {@code peers}: servers on one machine often have consecutive route ports. */
    private static final int RAFT_PORT_OFFSET = 10_000;

    /** Derived peer ports and their Raft ports stay below the ports that the kernel assigns. */
    private static final int DERIVED_PORT_MIN = 10_000;

    private static final int DERIVED_PORTS = 10_000;
    private static final int PORT_MAX = 65_535;
    private static final Set<String> WILDCARDS = Set.of("", "0.0.0.0", "::", "[::]");

    private final SettingValues values;
    private final NatsClusterBlock block;
    private final Path directory;

    /** @param directory the data directory */
    public DiscoveryConfigBuilder(SettingValues values, Path directory) {
        this(values, directory, new ConfigErrors());
    }

    private DiscoveryConfigBuilder(SettingValues values, Path directory, ConfigErrors errors) {
        this.values = values;
        this.block = new NatsClusterBlock(values, errors);
        this.directory = directory;
    }

    /** Reports what keeps a node without {@code peers} from starting. */
    public static void check(SettingValues values, Path directory, ConfigErrors errors) {
        if (!JetStreamClusterSettings.areOn(values)) {
            PeerSecuritySettings.checkPresenceWithoutPeers(values, errors);
        }
        DiscoveryConfigBuilder auto = new DiscoveryConfigBuilder(values, directory, errors);
        auto.checkPorts(errors);
        auto.checkPartition(errors);
    }

    private void checkPartition(ConfigErrors errors) {
        if (values.get(PartitionSettings.PARTITIONING)
                && !values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()
                && block.seeds().isEmpty()) {
            errors.add(
                    values.locationOf(PartitionSettings.PARTITIONING),
                    "partitioning: all partitions have one cluster ID, so the NATS server cannot tell which nodes belong"
                            + " together; list the nodes of this partition in streaming.cluster.seeds or peers");
        }
    }

    /** Warns of the settings of auto configuration in a node that does not use it. */
    static void warnOfUnused(SettingValues values, ConfigErrors errors) {
        Stream.of(
                        ClusterSettings.BOOTSTRAP,
                        ClusterSettings.BOOTSTRAP_EXPECT,
                        ClusterSettings.BOOTSTRAP_WAIT,
                        ClusterSettings.SEEDS,
                        ClusterSettings.PEER_PORT)
                .filter(setting -> !values.get(setting).equals(setting.defaultValue()))
                .forEach(setting -> errors.warn(
                        values.locationOf(setting),
                        setting.name() + ": no effect here: it is for a node with -clustered and without peers"));
    }

    private void checkPorts(ConfigErrors errors) {
        SourceLocation location = values.locationOf(
                values.isSet(ServerModeValidator.NATS_CLUSTER_LISTEN)
                        ? ServerModeValidator.NATS_CLUSTER_LISTEN
                        : ServerModeValidator.NATS_CLUSTER);
        int advertised = block.advertise().port();
        if (advertised != 0 && advertised != peerPort()) {
            errors.add(
                    location,
                    "cluster.advertise",
                    "has port " + advertised + ", but this node listens on " + peerPort() + "; use the same port");
        }
        if (raftPort() == peerPort()) {
            errors.add(
                    location,
                    JetStreamClusterSettings.areOn(values) ? "cluster.raft_port" : "streaming.cluster.raft_port",
                    "cannot be " + raftPort() + " with the peer port " + peerPort() + "; set it to a free port");
        }
        for (Setting<Integer> other : SettingDefinitions.ports().keySet()) {
            int port = values.get(other);
            if (port == peerPort() || port == raftPort()) {
                errors.add(
                        values.locationOf(other),
                        other.path(),
                        port + " is a port for the other nodes already (peer port " + peerPort() + ", Raft port "
                                + raftPort() + "); choose another");
            }
        }
    }

    /** The node ID that the data directory has, or a new one. The first start stores it there. */
    public static String nodeIdOf(Path directory) {
        return storedNodeId(directory)
                .filter(stored -> !stored.equals(ClusterConfig.STANDALONE_NODE_ID))
                .orElseGet(DiscoveryConfigBuilder::newNodeId);
    }

    /** The last group of a random UUID: 48 bits, and short enough for tables and commands. */
    private static String newNodeId() {
        String random = UUID.randomUUID().toString();
        return random.substring(random.lastIndexOf('-') + 1);
    }

    static Optional<String> storedNodeId(Path directory) {
        try (Reader file = Files.newBufferedReader(directory.resolve(OldFileStoreDetector.IDENTITY_FILE))) {
            Properties identity = new Properties();
            identity.load(file);
            return Optional.ofNullable(identity.getProperty("node_id"));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty(); // the start refuses a directory whose file cannot be read
        }
    }

    /** This node, at the address that it tells the others. May resolve names. */
    public ClusterConfig.Member self() {
        return new ClusterConfig.Member(values.get(ClusterSettings.NODE_ID), advertisedHost(), peerPort(), raftPort());
    }

    /** The address to listen on for other nodes. As in nats-server, the default is the address for clients. */
    public String listenHost() {
        return Stream.of(
                        values.get(ClusterSettings.CLUSTER_LISTEN),
                        block.listen().host(),
                        values.get(SettingDefinitions.HOST))
                .filter(host -> !host.isEmpty())
                .findFirst()
                .orElse("0.0.0.0");
    }

    public DiscoveryConfig discovery() {
        return new DiscoveryConfig(
                true,
                block.seeds(),
                values.get(ClusterSettings.BOOTSTRAP),
                JetStreamClusterSettings.areOn(values),
                values.get(ClusterSettings.BOOTSTRAP_WITHOUT),
                values.get(ClusterSettings.BOOTSTRAP_EXPECT),
                values.get(ClusterSettings.BOOTSTRAP_WAIT).toMillis());
    }

    static boolean isWildcard(String host) {
        return WILDCARDS.contains(host);
    }

    private String advertisedHost() {
        if (!block.advertise().host().isEmpty()) {
            return block.advertise().host();
        } else if (!isWildcard(listenHost())) {
            return listenHost();
        }
        Stream<HostPort> natsServers = values.get(ExternalNatsSettings.NATS_SERVER).stream()
                .map(ServerUrl::address)
                .flatMap(address -> Stream.ofNullable(NatsClusterBlock.parse(address)));
        return MachineAddress.facing(Stream.concat(block.seeds().stream(), natsServers)
                .map(HostPort::host)
                .toList());
    }

    /**
     * Behind an external NATS server the old command lines name no port, and several nodes may share a machine. Their data directories
     * differ, so the port is derived from that path. It stays the same if the disk is replaced.
     */
    private int peerPort() {
        if (values.isSet(ClusterSettings.PEER_PORT)) {
            return values.get(ClusterSettings.PEER_PORT);
        } else if (block.listen().port() != 0) {
            return block.listen().port();
        } else if (values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()) {
            return NatsClusterBlock.DEFAULT_PORT;
        }
        return DERIVED_PORT_MIN + Math.floorMod(directory.toString().hashCode(), DERIVED_PORTS);
    }

    private int raftPort() {
        int given = values.get(ClusterSettings.RAFT_PORT);
        if (given != 0) {
            return given;
        }
        int above = peerPort() + RAFT_PORT_OFFSET;
        return above <= PORT_MAX ? above : peerPort() - RAFT_PORT_OFFSET;
    }
}
