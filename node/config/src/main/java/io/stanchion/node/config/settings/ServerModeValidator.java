package io.stanchion.node.config.settings;

import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.List;

/** Validates the combination of store type, clustering and the other modes of nats-streaming-server. */
final class ServerModeValidator {
    static final String FILE = "FILE";
    static final String MEMORY = "MEMORY";
    static final String SQL = "SQL";

    static final Setting<ConfigValue> NATS_CLUSTER = Setting.of(Section.TOP, "cluster", ValueTypes.ANYTHING, null, "");
    static final Setting<ConfigValue> ROUTES = flag("routes");
    static final Setting<ConfigValue> NATS_CLUSTER_LISTEN = flag("cluster cluster_listen");
    static final Setting<ConfigValue> NATS_CLUSTER_ADVERTISE = flag("cluster_advertise");

    /** The Raft log size for a memory store, where the log competes with the messages for memory, and for the cache of a database. */
    private static final long MEMORY_LOG_BYTES = 64L << 20;

    private final SettingValues values;
    private final ConfigErrors errors;
    private final ProgramName program;

    ServerModeValidator(SettingValues values, ConfigErrors errors, ProgramName program) {
        this.values = values;
        this.errors = errors;
        this.program = program;
    }

    private static Setting<ConfigValue> flag(String names) {
        return Setting.of(Section.TOP, "", ValueTypes.ANYTHING, null, "", names.split(" "));
    }

    /** The default store. */
    static String defaultStore(ProgramName program) {
        return program == ProgramName.NATS_STREAMING_SERVER ? MEMORY : FILE;
    }

    /** Whether this setting of nats-streaming-server can prevent the start in combination with other settings. */
    static boolean mayRefuse(Setting<?> setting) {
        return List.of(NATS_CLUSTER, ROUTES, NATS_CLUSTER_LISTEN, NATS_CLUSTER_ADVERTISE)
                .contains(setting);
    }

    /** Sets the defaults that depend on the name of this program or on other values. */
    void addDefaults() {
        values.check(() -> {
            JetStreamBlock.chooseDirectory(values, errors);
            if (!values.isSet(SettingDefinitions.STORE)) {
                values.put(
                        SettingDefinitions.STORE,
                        JetStreamBlock.isOn(values) ? FILE : defaultStore(program),
                        SourceLocation.unknown("store"));
            }
            if (!isFile() && !values.isSet(SettingDefinitions.RAFT_LOG_BUDGET)) {
                values.put(SettingDefinitions.RAFT_LOG_BUDGET, MEMORY_LOG_BYTES, SourceLocation.unknown("store"));
            }
        });
        values.check(() -> JetStreamClusterSettings.adoptServerName(values));
        values.check(this::addLameDuckDuration);
        values.check(this::addElectionTimeouts);
        values.check(() -> {
            Integer together = values.find(SettingDefinitions.IO_BATCH_SIZE);
            if (together != null && !values.isSet(SettingDefinitions.BATCH_COMMANDS)) {
                values.put(
                        SettingDefinitions.BATCH_COMMANDS,
                        together,
                        values.locationOf(SettingDefinitions.IO_BATCH_SIZE));
            }
        });
    }

    /** The default of nats-server is two minutes, so its files may have a long grace period and no duration. */
    private void addLameDuckDuration() {
        Duration grace = values.get(SettingDefinitions.LAME_DUCK_GRACE_PERIOD);
        Duration duration = values.get(SettingDefinitions.LAME_DUCK_DURATION);
        if (!values.isSet(SettingDefinitions.LAME_DUCK_DURATION) && grace.compareTo(duration) >= 0) {
            values.put(
                    SettingDefinitions.LAME_DUCK_DURATION,
                    grace.plus(duration),
                    values.locationOf(SettingDefinitions.LAME_DUCK_GRACE_PERIOD));
        }
    }

    private void addElectionTimeouts() {
        Duration heartbeatTimeout = values.find(ClusterSettings.RAFT_HEARTBEAT_TIMEOUT);
        if (heartbeatTimeout != null
                && !values.isSet(ClusterSettings.ELECTION_TIMEOUT_MIN)
                && !values.isSet(ClusterSettings.ELECTION_TIMEOUT_MAX)) {
            SourceLocation location = values.locationOf(ClusterSettings.RAFT_HEARTBEAT_TIMEOUT);
            values.put(ClusterSettings.ELECTION_TIMEOUT_MIN, heartbeatTimeout, location);
            values.put(ClusterSettings.ELECTION_TIMEOUT_MAX, heartbeatTimeout.multipliedBy(2), location);
        }
    }

    void check() {
        values.check(this::checkStore);
        values.check(this::checkServedLinks);
        values.check(() -> SqlSettings.check(values, errors));
        values.check(() -> TieredStorageSettings.check(values, errors));
        values.check(() -> checkRoutes(NATS_CLUSTER, "cluster: ", "routes"));
        values.check(() -> checkRoutes(ROUTES, ""));
        values.check(() -> checkListener(NATS_CLUSTER, "cluster: "));
        values.check(() -> checkListener(ROUTES, ""));
        values.check(() -> checkListener(NATS_CLUSTER_LISTEN, ""));
        values.check(() -> checkListener(NATS_CLUSTER_ADVERTISE, ""));
        values.check(() -> FaultToleranceSettings.check(values, errors));
        values.check(() -> JetStreamBlock.check(values, errors));
        values.check(() -> JetStreamBlock.warnOfWiderAccess(values, errors));
        values.check(() -> DefaultDomainSettings.check(values, errors));
    }

    private boolean isClustered() {
        return values.get(ClusterSettings.CLUSTERED);
    }

    private boolean isFile() {
        return values.get(SettingDefinitions.STORE).equals(FILE);
    }

    private void checkServedLinks() {
        if (values.get(PartitionSettings.PARTITIONING) && !values.get(SettingDefinitions.SERVE_LINKS)) {
            errors.add(
                    values.locationOf(SettingDefinitions.SERVE_LINKS),
                    SettingDefinitions.SERVE_LINKS.path(),
                    "a partition must serve the clients of the other partitions; remove it");
        }
    }

    private void checkStore() {
        SourceLocation location = values.locationOf(SettingDefinitions.STORE);
        if (isClustered() && values.get(SettingDefinitions.STORE).equals(MEMORY)) {
            errors.add(
                    location,
                    "stan: clustering mode not supported with MEMORY store type; set store to FILE, and a dir");
        } else if (program == ProgramName.NATS_STREAMING_SERVER
                && isFile()
                && values.get(SettingDefinitions.DIR).isEmpty()) {
            errors.add(location, "for FILE stores, root directory must be specified; name it with dir");
        }
    }

    /** Cluster nodes are connected anyway. A standalone server with routes would be cut off from the servers that they lead to. */
    private void checkRoutes(Setting<ConfigValue> setting, String key, String... links) {
        ConfigValue value = values.find(setting);
        if (value != null
                && FeaturePredicate.asksFor(value, links)
                && !isClustered()
                && !FaultToleranceSettings.hasStandbys(values)) {
            errors.add(
                    values.locationOf(setting),
                    key + "routes are off unless the block cluster has nats_routes: true; add that if they lead to"
                            + " nats-server. If they lead to other streaming servers, list all nodes in streaming.cluster.peers");
        }
    }

    /** Sample configurations and images set a route port even if there are no other servers. */
    private void checkListener(Setting<ConfigValue> setting, String key) {
        ConfigValue value = values.find(setting);
        if (value != null
                && !FeaturePredicate.isOff(value)
                && !FaultToleranceSettings.usesRoutes(values)
                && !ClusterSettings.isAutoConfigured(values)) {
            errors.warn(
                    values.locationOf(setting),
                    key
                            + (isClustered()
                                    ? "no effect here: the nodes in streaming.cluster.peers are linked automatically"
                                    : FaultToleranceSettings.hasStandbys(values)
                                            ? "no effect here: the members of the group probe each other through nats_server_url"
                                            : "no effect here: this is a single server, which does not listen for routes without nats_routes: true")
                            + FileSettingsReader.hintForIgnored(Section.ROUTES, value));
        }
    }
}
