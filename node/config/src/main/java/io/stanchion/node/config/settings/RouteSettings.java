package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.route.RouteConfig;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.security.TlsType;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The top-level block {@code cluster} as routes to nats-server. With streaming, it has this meaning only with {@code nats_routes: true}. Files of
 * nats-streaming-server have the block for the old servers themselves, often without a password, and obeying it would open all accounts to
 * the network. Without the key, fault tolerance and auto configuration take their addresses from the block.
 */
final class RouteSettings {
    static final LinkPortSettings PORT = new LinkPortSettings(Section.ROUTES, "routes");

    private static final UrlsType URLS = new UrlsType(RouteConfig.DEFAULT_PORT);

    static final Setting<Boolean> NATS_ROUTES =
            PORT.fixed("nats_routes", ValueTypes.BOOL, false, "be a member of a cluster of nats-server");
    static final Setting<String> NAME = PORT.fixed(
            "name", ValueTypes.TEXT, "", "with JetStream or nats_routes: name of the NATS cluster", "cluster_name");
    static final Setting<String> ADVERTISE = PORT.reloaded(
            "advertise cluster_advertise", new AdvertiseType(), "", "host[:port] that other servers are told");
    static final Setting<Boolean> NO_ADVERTISE = PORT.reloaded(
            "no_advertise",
            ValueTypes.BOOL,
            false,
            "with JetStream or nats_routes: hide other servers from clients",
            "no_advertise");
    static final Setting<ServerLogin> AUTHORIZATION =
            PORT.reloaded("authorization", ServerLogin.TYPE, ServerLogin.NONE, "the login of all servers");
    static final Setting<TlsSettings> TLS =
            PORT.reloaded("tls", new TlsType(TlsType.Port.SERVERS), TlsSettings.OFF, "certificates of both sides");
    static final Setting<List<LinkUrl>> ROUTES = PORT.reloaded("routes", URLS, List.of(), "servers to dial");
    static final Setting<Integer> CONNECT_RETRIES = PORT.reloaded(
            "connect_retries",
            ValueTypes.count(0, Integer.MAX_VALUE),
            0,
            "with nats_routes: further attempts to reach a discovered server",
            "connect_retries");
    static final Setting<Permissions> PERMISSIONS =
            PORT.reloaded("permissions", new RoutePermissionsType(), Permissions.ALL, "subjects that may cross routes");

    private RouteSettings() {}

    /** Whether this value of the top-level key {@code cluster} is to be read as routes. */
    static boolean areAskedFor(ConfigValue cluster) {
        return cluster instanceof Block && FeaturePredicate.asksFor(cluster, NATS_ROUTES.name());
    }

    static boolean areOn(SettingValues values) {
        return values.get(NATS_ROUTES);
    }

    /**
     * Without JetStream and streaming, a cluster can only be one of core NATS. A block with only a port is that of a seed server. But sample
     * files have such a block for a single server too, so it stays closed if it would be a way around the logins.
     */
    static void implyForCoreNats(SettingValues values, ProgramName program, ConfigErrors errors) {
        Block block = values.find(ServerModeValidator.NATS_CLUSTER) instanceof Block given ? given : null;
        Setting<ConfigValue> source =
                block == null ? ServerModeValidator.NATS_CLUSTER_LISTEN : ServerModeValidator.NATS_CLUSTER;
        ConfigValue listen = values.find(ServerModeValidator.NATS_CLUSTER_LISTEN);
        boolean isCluster = (listen != null && String.valueOf(listen.text()).contains("://"))
                || (block != null
                        && (FeaturePredicate.asksFor(block, "routes", "name")
                                || values.isSet(ServerModeValidator.ROUTES)
                                || isSeed(block, values)));
        boolean isExplicit = areOn(values)
                || (block != null
                        && block.map().entries().stream()
                                .anyMatch(entry -> entry.key().equalsIgnoreCase(NATS_ROUTES.name())));
        if (!isCluster
                || isExplicit
                || JetStreamBlock.isOn(values)
                || !JetStreamBlock.isWithoutStreaming(values, program)) {
            return;
        }
        values.put(NATS_ROUTES, true, values.locationOf(source));
        values.put(SettingDefinitions.SERVE_LINKS, false, values.locationOf(source));
        if (block != null) {
            SettingValues ofBlock = new SettingValues();
            new FileSettingsReader(ofBlock, errors).read(Section.ROUTES, block.map());
            PORT.all().forEach(setting -> values.copyIfUnset(setting, ofBlock));
            values.forget(ServerModeValidator.NATS_CLUSTER);
        }
    }

    private static boolean isSeed(Block block, SettingValues values) {
        return FeaturePredicate.asksFor(block, "port", "listen")
                && (FeaturePredicate.asksFor(block, "authorization", "tls")
                        || !(AdminAuthSettings.haveLogins(values) || LeafSettings.haveLogins(values)));
    }

    /** Takes over the flags that otherwise belong to fault tolerance and auto configuration. */
    static void adoptFlags(SettingValues values, ConfigErrors errors) {
        if (!areOn(values)) {
            return;
        }
        adopt(ServerModeValidator.ROUTES, URLS, values, errors, (urls, flag) -> values.put(ROUTES, urls, flag));
        adopt(
                ServerModeValidator.NATS_CLUSTER_ADVERTISE,
                ADVERTISE.type(),
                values,
                errors,
                (address, flag) -> values.put(ADVERTISE, address, flag));
        adopt(
                ServerModeValidator.NATS_CLUSTER_LISTEN,
                URLS,
                values,
                errors,
                (urls, flag) -> urls.stream().findFirst().ifPresent(url -> listenAt(url, flag, values, errors)));
    }

    private static <T> void adopt(
            Setting<ConfigValue> flag,
            ValueType<T> type,
            SettingValues values,
            ConfigErrors errors,
            BiConsumer<T, SourceLocation> adopter) {
        ConfigValue value = values.find(flag);
        if (value == null) {
            return;
        }
        SourceLocation location = values.locationOf(flag);
        values.forget(flag);
        try {
            adopter.accept(type.read(value), location);
        } catch (InvalidValueException e) {
            errors.add(location, e.getMessage());
        }
    }

    /** As in nats-server, a login in the URL is the login that the port requires. */
    private static void listenAt(LinkUrl url, SourceLocation flag, SettingValues values, ConfigErrors errors) {
        values.put(PORT.host, url.host(), flag);
        values.put(PORT.port, url.port(), flag);
        if (url.user().isEmpty() != url.password().isEmpty()) {
            errors.add(flag, "user and password must be set together");
        } else if (!url.user().isEmpty()) {
            Duration timeout = values.get(AUTHORIZATION).timeout();
            values.put(AUTHORIZATION, new ServerLogin(url.user(), new Secret(url.password()), timeout), flag);
        }
    }

    static @Nullable RouteConfig build(SettingValues values) {
        ServerLogin login = values.get(AUTHORIZATION);
        return !areOn(values)
                ? null
                : new RouteConfig(
                        values.get(PORT.host),
                        values.get(PORT.port),
                        values.get(ADVERTISE),
                        values.get(NO_ADVERTISE),
                        login.user(),
                        login.password().value(),
                        values.get(TLS)
                                .withPeers(
                                        login.user(),
                                        values.get(ROUTES).stream()
                                                .map(LinkUrl::host)
                                                .toList()),
                        values.get(ROUTES),
                        values.get(CONNECT_RETRIES),
                        values.get(PERMISSIONS).publish(),
                        values.get(PERMISSIONS).subscribe(),
                        PORT.timeouts(values, login.timeout(), RouteConfig.PING_INTERVAL_MAX_MILLIS));
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (JetStreamClusterSettings.areOn(values)) {
            return;
        } else if (!areOn(values)) {
            Stream.of(NAME, NO_ADVERTISE, CONNECT_RETRIES)
                    .filter(values::isSet)
                    .forEach(
                            flag -> errors.warn(
                                    values.locationOf(flag),
                                    "no effect here: it is for routes to nats-server, which need cluster { nats_routes: true }"));
            return;
        }
        SourceLocation location = values.locationOf(NATS_ROUTES);
        if (!PORT.isOpen(values)) {
            errors.add(
                    location,
                    "cluster.port",
                    "is missing, and other servers connect back to it; add port: " + RouteConfig.DEFAULT_PORT);
        }
        if (!values.get(TLS).isOn()) {
            PORT.refuseTlsUrls(values.get(ROUTES), ROUTES, values, errors);
        }
        if (FaultToleranceSettings.hasStandbys(values)) {
            errors.add(
                    location,
                    "cluster.nats_routes",
                    "the members of a fault-tolerance group probe each other at the addresses of this block; remove"
                            + " it, and link the active server with leafnodes { remotes }");
        }
        if (ClusterSettings.isAutoConfigured(values) && !values.isSet(ClusterSettings.PEER_PORT)) {
            errors.add(
                    location,
                    "streaming.cluster.peer_port",
                    "is missing; with nats_routes the block cluster belongs to nats-server, so the nodes need a port of"
                            + " their own. Set it, and list these ports of other nodes in streaming.cluster.seeds");
        }
    }
}
