package io.stanchion.node.config.settings;

import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.ValueTypes;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates the configuration of a clustered nats-server with JetStream into the settings of auto configuration. Such a configuration has
 * JetStream and routes, and no setting that gives the routes another meaning.
 */
final class JetStreamClusterSettings {
    /** Has no key and no flag: {@link #adopt} sets it. */
    private static final Setting<Boolean> ADOPTED = Setting.of(Section.ROUTES, "", ValueTypes.BOOL, false, "");

    private static final Pattern NOT_IN_ID = Pattern.compile("[^A-Za-z0-9_-]");

    private static final Set<String> TUNING_OF_ROUTES =
            Set.of("ping_interval", "ping_max", "write_deadline", "write_timeout", "connect_retries");

    private JetStreamClusterSettings() {}

    static boolean areOn(SettingValues values) {
        return values.get(ADOPTED);
    }

    /** Does nothing for any other configuration. Settings that are given explicitly keep their values. */
    static void adopt(SettingValues values, Function<String, @Nullable String> environment, ConfigErrors errors) {
        Setting<ConfigValue> source = values.isSet(ServerModeValidator.ROUTES)
                ? ServerModeValidator.ROUTES
                : ServerModeValidator.NATS_CLUSTER;
        ConfigValue routes = values.find(source);
        if (routes == null
                || !FeaturePredicate.asksFor(routes, "routes")
                || !JetStreamBlock.isOn(values)
                || hasOtherMode(values)) {
            return;
        }
        SourceLocation location = values.locationOf(source);
        values.put(ADOPTED, true, location);
        values.put(ClusterSettings.CLUSTERED, true, location);
        SettingValues ofBlock = readBlock(values, errors);
        values.check(() -> putIfUnset(ClusterSettings.BOOTSTRAP, true, location, values));
        values.check(() -> adoptClusterName(values));
        values.check(() -> refusePermissions(ofBlock, errors));
        PeerSecuritySettings.adoptEnvironment(values, environment);
        new RouteCredentials(values, ofBlock, errors).adopt();
    }

    private static boolean hasOtherMode(SettingValues values) {
        return values.isSet(ClusterSettings.CLUSTERED)
                || values.isSet(ClusterSettings.PEERS)
                || RouteSettings.areOn(values)
                || FaultToleranceSettings.hasStandbys(values);
    }

    /**
     * Returns the values of the block, because no routes are opened with them. The block may also have the keys of {@code
     * streaming.cluster}: adding that block would select another mode.
     */
    private static SettingValues readBlock(SettingValues values, ConfigErrors errors) {
        SettingValues ofBlock = new SettingValues();
        if (values.find(ServerModeValidator.NATS_CLUSTER) instanceof Block block) {
            FileSettingsReader reader = new FileSettingsReader(ofBlock, errors);
            for (Entry entry : block.map().entries()) {
                String key = entry.key().toLowerCase(Locale.ROOT);
                boolean isOfStreaming = !key.equals(ClusterSettings.PEERS.name())
                        && SettingDefinitions.byName(Section.CLUSTER, key).isPresent();
                if (TUNING_OF_ROUTES.contains(key)) {
                    errors.warn(
                            entry.location(),
                            "cluster." + key
                                    + ": no effect here: the connections between nodes have their own timeouts and retries");
                } else if (!NatsClusterBlock.isAddressKey(key)) {
                    reader.read(isOfStreaming ? Section.CLUSTER : Section.ROUTES, block.map(), entry);
                }
            }
        }
        ClusterSettings.ALL.forEach(setting -> values.copyIfUnset(setting, ofBlock));
        values.copyIfUnset(RouteSettings.NAME, ofBlock);
        values.copyIfUnset(RouteSettings.NO_ADVERTISE, ofBlock);
        return ofBlock;
    }

    private static <T> void putIfUnset(Setting<T> setting, T value, SourceLocation location, SettingValues values) {
        if (!values.isSet(setting)) {
            values.put(setting, value, location);
        }
    }

    private static void adoptClusterName(SettingValues values) {
        String name = LinkSettings.clusterName(values);
        if (!name.isEmpty()) {
            putIfUnset(SettingDefinitions.CLUSTER_ID, toId(name), values.locationOf(RouteSettings.NAME), values);
        }
    }

    private static void refusePermissions(SettingValues ofBlock, ConfigErrors errors) {
        if (!ofBlock.get(RouteSettings.PERMISSIONS).areAll()) {
            errors.add(
                    ofBlock.locationOf(RouteSettings.PERMISSIONS),
                    RouteSettings.PERMISSIONS.path(),
                    "all subjects cross between the nodes of a cluster; remove it, and give the users permissions");
        }
    }

    /**
     * Names a new node after its server. So a node that has lost its disk replaces its former entry, also at a new address. Call this after
     * the data directory is chosen.
     */
    static void adoptServerName(SettingValues values) {
        if (!areOn(values)) {
            return;
        }
        String nodeId = toId(values.get(SettingDefinitions.SERVER_NAME));
        if (!nodeId.equals(ClusterConfig.STANDALONE_NODE_ID)
                && DiscoveryConfigBuilder.storedNodeId(NodeConfigBuilder.directory(values))
                        .isEmpty()) {
            putIfUnset(ClusterSettings.NODE_ID, nodeId, values.locationOf(SettingDefinitions.SERVER_NAME), values);
        }
    }

    private static String toId(String name) {
        return NOT_IN_ID.matcher(name).replaceAll("_");
    }
}
