package io.stanchion.node.config.settings;

import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.tls.PeerNames;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.ClusterConfig.Member;
import io.stanchion.node.config.DiscoveryConfig;
import io.stanchion.node.config.ElectionTimeouts;
import io.stanchion.node.config.EncryptionConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.NodeConfig.EffectiveSetting;
import io.stanchion.node.config.NodeConfig.LameDuck;
import io.stanchion.node.config.NodeConfig.LogConfig;
import io.stanchion.node.config.NodeConfig.LogFile;
import io.stanchion.node.config.NodeConfig.LogTime;
import io.stanchion.node.config.NodeConfig.MonitorConfig;
import io.stanchion.node.config.NodeConfig.Report;
import io.stanchion.node.config.NodeConfig.RunFiles;
import io.stanchion.node.config.NodeConfig.Store;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.ScrubConfig;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.config.StreamingConfig.Disk;
import io.stanchion.node.config.StreamingConfig.Heartbeats;
import io.stanchion.node.config.StreamingConfig.Limits;
import io.stanchion.node.config.StreamingConfig.LogBudget;
import io.stanchion.node.config.security.TlsType;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.ValueTypes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the configuration records from validated values. */
final class NodeConfigBuilder {
    /** The name of a standalone node. */
    static final String STANDALONE = ClusterConfig.STANDALONE_NODE_ID;

    private static final String DIRECTORY = "stanchion-data";
    private static final String UNNAMED_NODE = "node";

    /** A cache is deleted when it is outdated, so it has a directory of its own. */
    private static final String SQL_CACHE = "sql-cache";

    private static final String LOOPBACK = "127.0.0.1";

    private final SettingValues values;
    private final EncryptionConfig encryption;
    private final List<String> warnings;
    private final Path directory;

    NodeConfigBuilder(SettingValues values, EncryptionConfig encryption, List<String> warnings) {
        this.values = values;
        this.encryption = encryption;
        this.warnings = warnings;
        this.directory = directory(values);
    }

    NodeConfig build(List<String> configFiles) {
        if (isClustered() && values.get(ClusterSettings.NODE_ID).isEmpty()) {
            values.put(
                    ClusterSettings.NODE_ID,
                    DiscoveryConfigBuilder.nodeIdOf(directory),
                    SourceLocation.unknown("node_id"));
        }
        return new NodeConfig(
                gateway(),
                LinkSettings.build(values),
                LinkSettings.clusterName(values),
                AccountSettings.build(values),
                AdminAuthSettings.build(values),
                monitor(),
                log(),
                files(),
                lameDuck(),
                streaming(),
                JetStreamBlock.build(values),
                cluster(),
                FaultToleranceSettings.build(values),
                store(),
                SqlSettings.build(values),
                TieredStorageSettings.build(values),
                report(configFiles),
                MemoryPlan.ofWholeHeap());
    }

    private GatewayConfig gateway() {
        int port = values.get(SettingDefinitions.PORT);
        return GatewayConfig.builder()
                .address(
                        values.get(SettingDefinitions.HOST),
                        port == 0 ? GatewayConfig.defaults().port() : port)
                .clientAdvertise(values.get(SettingDefinitions.CLIENT_ADVERTISE))
                .proxyProtocol(values.get(SettingDefinitions.PROXY_PROTOCOL))
                .names(serverName(), clusterNameForClients())
                .connectionsMax(values.get(SettingDefinitions.MAX_CONNECTIONS))
                .tracedBytesMax(values.get(SettingDefinitions.MAX_TRACED_MSG_LEN))
                .limits(limits())
                .authenticator(LoginSettings.build(values))
                .ocsp(new OcspSettings(
                        values.get(SettingDefinitions.OCSP),
                        values.get(SettingDefinitions.OCSP_CACHE),
                        store() == Store.FILE ? directory.resolve(OcspSettings.SUBDIRECTORY) : null))
                .tls(ServerTlsSettings.build(values))
                .webSocket(WebSocketSettings.build(values))
                .mqtt(MqttSettings.build(values))
                .jetStream(
                        JetStreamBlock.isOn(values)
                                ? JetStreamBlock.build(values).settings().getDomain()
                                : null)
                .build();
    }

    private String clusterNameForClients() {
        String ofLinks = LinkSettings.clusterName(values);
        return ofLinks.isEmpty() && isClustered() ? values.get(SettingDefinitions.CLUSTER_ID) : ofLinks;
    }

    /**
     * Empty if the server generates a name. A cluster node uses its node ID, unless it has gateways or routes: the nodes of another cluster
     * often have the same IDs.
     */
    private String serverName() {
        String given = values.get(SettingDefinitions.SERVER_NAME);
        return given.isEmpty() && isClustered() && !LinkSettings.needUniqueName(values) ? nodeId() : given;
    }

    private ConnectionLimits limits() {
        return new ConnectionLimits(
                values.get(SettingDefinitions.MAX_CONTROL_LINE).intValue(),
                values.get(SettingDefinitions.MAX_PAYLOAD).intValue(),
                values.get(SettingDefinitions.MAX_PENDING),
                values.get(SettingDefinitions.MAX_SUBSCRIPTIONS),
                values.get(SettingDefinitions.MAX_SUB_TOKENS),
                values.get(SettingDefinitions.PING_INTERVAL).toMillis(),
                values.get(SettingDefinitions.PING_MAX),
                values.get(SettingDefinitions.WRITE_DEADLINE).toMillis(),
                values.get(SettingDefinitions.WRITE_TIMEOUT),
                !values.get(SettingDefinitions.NO_HEADER_SUPPORT));
    }

    private MonitorConfig monitor() {
        boolean secure = values.get(SettingDefinitions.HTTPS_PORT) != 0;
        HostPort http = values.find(secure ? SettingDefinitions.HTTPS : SettingDefinitions.HTTP);
        String host = http == null || http.host().isEmpty() ? values.get(SettingDefinitions.HOST) : http.host();
        return new MonitorConfig(
                host,
                values.get(secure ? SettingDefinitions.HTTPS_PORT : SettingDefinitions.HTTP_PORT),
                secure,
                values.get(SettingDefinitions.HTTP_BASE_PATH),
                values.get(SettingDefinitions.METRICS_MAX));
    }

    private LogConfig log() {
        LogTime local = values.get(SettingDefinitions.LOG_TIME_UTC) ? LogTime.UTC : LogTime.LOCAL;
        return new LogConfig(
                values.get(SettingDefinitions.DEBUG),
                values.get(SettingDefinitions.TRACE),
                values.get(SettingDefinitions.SD),
                values.get(SettingDefinitions.SV),
                values.get(ClusterSettings.RAFT_LOGGING),
                values.get(SettingDefinitions.LOG_FORMAT),
                values.get(SettingDefinitions.LOG_TIME) ? local : LogTime.NONE,
                new LogFile(
                        values.get(SettingDefinitions.LOG_FILE),
                        values.get(SettingDefinitions.LOG_SIZE_LIMIT),
                        values.get(SettingDefinitions.LOG_FILES_MAX)),
                SyslogSettings.build(values));
    }

    private Store store() {
        return Store.valueOf(values.get(SettingDefinitions.STORE));
    }

    private RunFiles files() {
        return new RunFiles(values.get(SettingDefinitions.PID_FILE), values.get(SettingDefinitions.PORTS_FILE_DIR));
    }

    private LameDuck lameDuck() {
        long grace = millis(SettingDefinitions.LAME_DUCK_GRACE_PERIOD);
        return new LameDuck(grace, millis(SettingDefinitions.LAME_DUCK_DURATION) - grace);
    }

    private StreamingConfig streaming() {
        return new StreamingConfig(
                values.get(SettingDefinitions.CLUSTER_ID),
                directory,
                directoryLocation(),
                values.get(SettingDefinitions.DISCOVER_PREFIX),
                values.get(SettingDefinitions.SERVE_LINKS),
                values.get(SettingDefinitions.WAIT_FOR_IMPORT),
                values.get(SettingDefinitions.REPLACE_DURABLE),
                values.get(SettingDefinitions.QUEUE_GROUP_PREFETCH),
                Boolean.TRUE.equals(values.find(SettingDefinitions.ACK_WAIT_MILLIS)),
                new Heartbeats(
                        millis(SettingDefinitions.HB_INTERVAL),
                        millis(SettingDefinitions.HB_TIMEOUT),
                        values.get(SettingDefinitions.HB_FAIL_COUNT)),
                values.get(PartitionSettings.PARTITIONING),
                storeLimits(values),
                values.isSet(SettingDefinitions.MAX_MEMORY) ? values.get(SettingDefinitions.MAX_MEMORY) : 0,
                values.get(SettingDefinitions.DEAD_LETTERS),
                new LogBudget(
                        values.get(SettingDefinitions.BATCH_BYTES),
                        values.get(SettingDefinitions.BATCH_COMMANDS),
                        values.get(SettingDefinitions.BATCHES_IN_FLIGHT),
                        values.isSet(SettingDefinitions.PARKED_BYTES) ? values.get(SettingDefinitions.PARKED_BYTES) : 0,
                        values.get(SettingDefinitions.RAFT_LOG_BUDGET)),
                new Disk(
                        values.get(SettingDefinitions.DISK_FREE_MIN),
                        new ScrubConfig(
                                millis(SettingDefinitions.SCRUB_INTERVAL), values.get(SettingDefinitions.SCRUB_RATE)),
                        values.get(SettingDefinitions.TRUNCATE_BAD_EOF)),
                encryption,
                ExternalNatsSettings.build(values));
    }

    /** A flag names the setting already. */
    private String directoryLocation() {
        SourceLocation location = values.locationOf(SettingDefinitions.DIR);
        boolean isInFile = location.line() > 0;
        return isInFile
                ? location + ": streaming.dir"
                : values.isSet(SettingDefinitions.DIR) ? location.toString() : "streaming.dir";
    }

    static Limits storeLimits(SettingValues values) {
        PerChannelLimits sections = values.find(StoreLimitSettings.CHANNELS);
        return new Limits(
                values.get(StoreLimitSettings.MAX_CHANNELS),
                values.get(StoreLimitSettings.MAX_SUBS),
                values.get(StoreLimitSettings.MAX_MSGS),
                values.get(StoreLimitSettings.MAX_BYTES),
                values.get(StoreLimitSettings.MAX_AGE).toNanos(),
                values.get(StoreLimitSettings.MAX_INACTIVITY).toNanos(),
                sections == null ? List.of() : sections.resolve(values));
    }

    /**
     * The default is named after cluster and node, so that two nodes started in the same working directory use different data directories.
     */
    static Path directory(SettingValues values) {
        String given = values.get(SettingDefinitions.DIR);
        if (!given.isEmpty() && SqlSettings.isStore(values)) {
            return Path.of(given, SQL_CACHE).toAbsolutePath().normalize();
        }
        Path path = given.isEmpty() ? Path.of(DIRECTORY, values.get(SettingDefinitions.CLUSTER_ID)) : Path.of(given);
        if (given.isEmpty() && values.get(ClusterSettings.CLUSTERED)) {
            String nodeId = values.get(ClusterSettings.NODE_ID);
            path = path.resolve(nodeId.isEmpty() ? UNNAMED_NODE : nodeId);
        }
        return path.toAbsolutePath().normalize();
    }

    private ClusterConfig cluster() {
        if (ClusterSettings.isAutoConfigured(values)) {
            DiscoveryConfigBuilder auto = new DiscoveryConfigBuilder(values, directory);
            return cluster(List.of(auto.self()), auto.listenHost(), auto.discovery());
        }
        List<Member> members = new ArrayList<>();
        Peers peers = values.find(ClusterSettings.PEERS);
        if (isClustered() && peers != null) {
            peers.members()
                    .forEach(peer -> members.add(
                            new Member(peer.nodeId(), peer.host(), peer.peerPort(), raftPort(values, peer))));
        } else {
            members.add(new Member(nodeId(), LOOPBACK, 0, 0));
        }
        String listen = values.get(ClusterSettings.CLUSTER_LISTEN);
        String ownHost = members.stream()
                .filter(member -> member.nodeId().equals(nodeId()))
                .map(Member::host)
                .findFirst()
                .orElse(LOOPBACK);
        return cluster(
                List.copyOf(members),
                listen.isEmpty() ? ownHost : listen,
                DiscoveryConfig.off(values.get(ClusterSettings.BOOTSTRAP_WITHOUT)));
    }

    private ClusterConfig cluster(List<Member> members, String listenHost, DiscoveryConfig discovery) {
        return new ClusterConfig(
                nodeId(),
                members,
                listenHost,
                new ElectionTimeouts(
                        millis(ClusterSettings.ELECTION_TIMEOUT_MIN),
                        millis(ClusterSettings.ELECTION_TIMEOUT_MAX),
                        millis(
                                values.isSet(ClusterSettings.ELECTION_TIMEOUT_FIRST)
                                        ? ClusterSettings.ELECTION_TIMEOUT_FIRST
                                        : ClusterSettings.ELECTION_TIMEOUT_MIN)),
                values.get(ClusterSettings.ALLOW_ADD_REMOVE_NODE),
                !(JetStreamClusterSettings.areOn(values) && values.get(RouteSettings.NO_ADVERTISE)),
                millis(ClusterSettings.COMPARE_INTERVAL),
                PeerSecuritySettings.build(values),
                discovery);
    }

    static int raftPort(SettingValues values, Peers.Member peer) {
        int common = values.get(ClusterSettings.RAFT_PORT);
        if (peer.raftPort() != 0) {
            return peer.raftPort();
        }
        return common != 0 ? common : peer.peerPort() + 1;
    }

    private boolean isClustered() {
        return values.get(ClusterSettings.CLUSTERED);
    }

    /** The members of a fault-tolerance group are one node, whose ID is in their directory. */
    private String nodeId() {
        String given = values.get(ClusterSettings.NODE_ID);
        return given.isEmpty() || FaultToleranceSettings.hasStandbys(values) ? STANDALONE : given;
    }

    private long millis(Setting<Duration> setting) {
        return values.get(setting).toMillis();
    }

    private Report report(List<String> configFiles) {
        Map<String, EffectiveSetting> byKey = new TreeMap<>();
        for (Setting<?> setting : SettingDefinitions.ALL) {
            if (isShown(setting)) {
                byKey.put(setting.path(), effectiveSetting(setting));
            }
        }
        return new Report(effective(), Map.copyOf(byKey), warnings, configFiles);
    }

    private EffectiveSetting effectiveSetting(Setting<?> setting) {
        Object value = values.get(setting);
        String text = values.show(setting);
        boolean isQuoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"");
        boolean needsRestart = setting.section() == Section.ROUTES && JetStreamClusterSettings.areOn(values);
        return new EffectiveSetting(
                setting.isSecret() ? value : text,
                value instanceof Long ? value.toString() : isQuoted ? text.substring(1, text.length() - 1) : text,
                needsRestart ? ReloadScope.RESTART : setting.reloadScope());
    }

    private List<String> effective() {
        List<String> lines = new ArrayList<>();
        addSection(Section.TOP, "", lines);
        if (MqttSettings.areOn(values)) {
            addBlock(Section.MQTT, lines);
        }
        if (WebSocketSettings.areOn(values)) {
            addBlock(Section.WEBSOCKET, lines);
        }
        if (TieredStorageSettings.areOn(values)) {
            addBlock(Section.TIERED_STORAGE, lines);
        }
        if (JetStreamBlock.isOn(values)) {
            lines.add("jetstream {");
            addSection(Section.JETSTREAM, "  ", lines);
            lines.add("  limits {");
            addSection(Section.JETSTREAM_LIMITS, "    ", lines);
            lines.add("    batch {");
            addSection(Section.JETSTREAM_BATCH, "      ", lines);
            lines.add("    }");
            lines.add("  }");
            lines.add("}");
        }
        for (Section block : LinkSettings.blocksInUse(values)) {
            addBlock(block, lines);
        }
        if (JetStreamClusterSettings.areOn(values)) {
            addJetStreamCluster(lines);
        }
        lines.add("streaming {");
        addSection(Section.STREAMING, "  ", lines);
        if (values.isSet(ExternalNatsSettings.NATS_SERVER)) {
            lines.add("  tls {");
            addSection(Section.STREAMING_TLS, "    ", lines);
            lines.add("  }");
        }
        if (SqlSettings.build(values).isOn()) {
            boolean isStore = SqlSettings.isStore(values);
            lines.add(isStore ? "  sql_options {" : "  sql_mirror {");
            addSection(isStore ? Section.SQL_OPTIONS : Section.SQL_MIRROR, "    ", lines);
            lines.add("  }");
        }
        lines.add("  store_limits {");
        addSection(Section.STORE_LIMITS, "    ", lines);
        lines.add("  }");
        if (isClustered() && !JetStreamClusterSettings.areOn(values)) {
            lines.add("  cluster {");
            addClusterSettings("    ", lines);
            lines.add("  }");
        }
        lines.add("}");
        return List.copyOf(lines);
    }

    /** Outside of {@code streaming}: there, the same keys would let each node found a cluster alone. */
    private void addJetStreamCluster(List<String> lines) {
        DiscoveryConfigBuilder auto = new DiscoveryConfigBuilder(values, directory);
        Member self = auto.self();
        lines.add("cluster {");
        lines.add("  name: " + values.show(RouteSettings.NAME));
        lines.add("  host: " + ValueTypes.TEXT.show(auto.listenHost()));
        lines.add("  port: " + self.peerPort());
        lines.add("  advertise: " + ValueTypes.TEXT.show(new HostPort(self.host(), self.peerPort()).toString()));
        lines.add("  routes: " + ValueTypes.showList(auto.discovery().seeds(), HostPort::toString));
        lines.add("  no_advertise: " + values.show(RouteSettings.NO_ADVERTISE));
        addClusterSettings("  ", lines);
        lines.add("}");
    }

    private void addClusterSettings(String indent, List<String> lines) {
        addSection(Section.CLUSTER, indent, lines);
        if (!values.get(ClusterSettings.PEER_CERT_FILE).isEmpty()) {
            lines.add(indent + "tls {");
            addSection(Section.CLUSTER_TLS, indent + "  ", lines);
            PeerNames names = RouteCredentials.peerNames(values);
            TlsType.show(names).forEach(line -> lines.add(indent + "  " + line));
            lines.add(indent + "}");
            if (!names.user().isEmpty()) {
                lines.add(indent + "authorization { user: " + ValueTypes.TEXT.show(names.user()) + " }");
            }
        }
    }

    private void addBlock(Section block, List<String> lines) {
        lines.add(block.path() + " {");
        addSection(block, "  ", lines);
        lines.add("}");
    }

    private void addSection(Section section, String indent, List<String> lines) {
        for (Setting<?> setting : SettingDefinitions.ALL) {
            if (setting.section() == section && isShown(setting)) {
                lines.add(indent + setting.name() + ": " + values.show(setting));
            }
        }
    }

    /** A setting that is split into two is shown as those two; an empty setting is omitted. */
    private boolean isShown(Setting<?> setting) {
        String shown = values.show(setting);
        boolean isPartOfDir = setting.equals(JetStreamBlock.STORE_DIR);
        return !setting.names().isEmpty()
                && !setting.isHostAndPort()
                && !isPartOfDir
                && !shown.isEmpty()
                && !shown.equals("\"\"");
    }
}
