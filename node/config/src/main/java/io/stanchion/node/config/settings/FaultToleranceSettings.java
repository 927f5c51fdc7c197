package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Subject;
import io.stanchion.node.config.FaultToleranceConfig;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings of a fault-tolerance group. Its members find each other with the route settings of nats-server. */
final class FaultToleranceSettings {
    static final Setting<String> GROUP = Setting.of(
            Section.STREAMING,
            "ft_group ft_group_name",
            ValueTypes.TEXT,
            "",
            "name of a fault-tolerance group: one active server, and standbys on the same store",
            "ft_group");
    static final Setting<Secret> SECRET = Setting.of(
            Section.STREAMING,
            "ft_secret",
            ValueTypes.SECRET,
            Secret.NONE,
            "shared by the members of the group, to authenticate their probes");

    static final List<Setting<?>> ALL = List.of(GROUP, SECRET);

    private static final int SECRET_LENGTH_MIN = 16;
    private static final int GROUP_LENGTH_MAX = 256;
    private static final int ROUTE_PORT = 6222;
    private static final String ANY_HOST = "0.0.0.0";

    private FaultToleranceSettings() {}

    static FaultToleranceConfig build(SettingValues values) {
        boolean usesRoutes = usesRoutes(values);
        return new FaultToleranceConfig(
                values.get(GROUP),
                hasStandbys(values),
                values.get(SECRET),
                usesRoutes ? listener(values) : null,
                usesRoutes ? routes(values) : List.of(),
                usesRoutes && inBlock(values, "no_advertise").allMatch(FeaturePredicate::isOff));
    }

    /** Whether several processes take turns on one store. */
    static boolean hasStandbys(SettingValues values) {
        return !values.get(GROUP).isEmpty() && !values.get(ClusterSettings.CLUSTERED);
    }

    /** Whether the members probe each other at their route ports. With an external NATS server they use that server. */
    static boolean usesRoutes(SettingValues values) {
        return hasStandbys(values)
                && values.get(ExternalNatsSettings.NATS_SERVER).isEmpty();
    }

    static void check(SettingValues values, ConfigErrors errors) {
        String group = values.get(GROUP);
        if (group.isEmpty()) {
            return;
        }
        if (values.get(SettingDefinitions.STORE).equals(ServerModeValidator.MEMORY)) {
            errors.add(
                    values.locationOf(GROUP),
                    "ft: only FILE or SQL stores supported in FT mode; set store to FILE, and a dir that all members share");
        }
        if (group.length() > GROUP_LENGTH_MAX
                || (!values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()
                        && (!Subject.of(group).isLiteral() || group.chars().anyMatch(Character::isWhitespace)))) {
            errors.add(
                    values.locationOf(GROUP),
                    "streaming.ft_group",
                    "is part of a NATS subject; choose a name of at most " + GROUP_LENGTH_MAX
                            + " characters, without spaces and wildcards");
        }
        Secret secret = values.get(SECRET);
        if (!secret.isEmpty() && secret.value().length() < SECRET_LENGTH_MIN) {
            errors.add(
                    values.locationOf(SECRET),
                    "streaming.ft_secret",
                    "can be guessed, because it has less than " + SECRET_LENGTH_MIN
                            + " characters; take a random one, the same on all members");
        }
        if (usesRoutes(values)) {
            checkAddresses(values, errors);
            for (String key : List.of("authorization", "tls", "permissions")) {
                inBlock(values, key)
                        .filter(value -> !FeaturePredicate.isOff(value))
                        .forEach(value -> errors.warn(
                                value.location(),
                                "cluster." + key
                                        + ": no effect here: the port carries only the probes of the group,"
                                        + " and streaming.ft_secret authenticates them"));
            }
        }
    }

    /** The errors do not quote the text, because a route URL may contain a password. */
    private static void checkAddresses(SettingValues values, ConfigErrors errors) {
        if (routeUrls(values).anyMatch(url -> address(url).isEmpty())) {
            errors.add(
                    values.locationOf(routesSetting(values)),
                    "routes",
                    "must be URLs such as nats://host:6222, one for each member of the group");
        }
        if (listenUrl(values).filter(url -> address(url).isEmpty()).isPresent()) {
            errors.add(
                    values.locationOf(listenSetting(values)),
                    "cluster",
                    "must name the address of this member's route port, such as 0.0.0.0:6222");
        }
    }

    private static @Nullable HostPort listener(SettingValues values) {
        return listenUrl(values)
                .flatMap(FaultToleranceSettings::address)
                .filter(address -> address.port() != 0)
                .map(address -> address.host().isEmpty() ? new HostPort(ANY_HOST, address.port()) : address)
                .orElse(null);
    }

    private static List<HostPort> routes(SettingValues values) {
        return routeUrls(values)
                .flatMap(url -> address(url).stream())
                .distinct()
                .toList();
    }

    /** A flag replaces the value of the file. */
    private static Setting<ConfigValue> routesSetting(SettingValues values) {
        return values.isSet(ServerModeValidator.ROUTES) ? ServerModeValidator.ROUTES : ServerModeValidator.NATS_CLUSTER;
    }

    private static Setting<ConfigValue> listenSetting(SettingValues values) {
        return values.isSet(ServerModeValidator.NATS_CLUSTER_LISTEN)
                ? ServerModeValidator.NATS_CLUSTER_LISTEN
                : ServerModeValidator.NATS_CLUSTER;
    }

    private static Stream<String> routeUrls(SettingValues values) {
        ConfigValue flag = values.find(ServerModeValidator.ROUTES);
        return (flag != null ? Stream.of(flag) : inBlock(values, "routes"))
                .flatMap(value -> value.asList().stream())
                .flatMap(value -> Stream.of(textOf(value).split(",", -1)))
                .map(String::strip)
                .filter(url -> !url.isEmpty());
    }

    private static Optional<String> listenUrl(SettingValues values) {
        ConfigValue flag = values.find(ServerModeValidator.NATS_CLUSTER_LISTEN);
        Optional<String> listen = (flag != null ? Stream.of(flag) : inBlock(values, "listen"))
                .map(FaultToleranceSettings::textOf)
                .findFirst();
        String host = inBlock(values, "host", "net")
                .map(FaultToleranceSettings::textOf)
                .findFirst()
                .orElse("");
        return listen.or(() -> inBlock(values, "port")
                        .map(port -> (host.contains(":") ? "[" + host + "]" : host) + ":" + textOf(port))
                        .findFirst())
                .filter(url -> !url.isEmpty());
    }

    /** The values of these keys in the block {@code cluster} of nats-server. */
    private static Stream<ConfigValue> inBlock(SettingValues values, String... keys) {
        return values.find(ServerModeValidator.NATS_CLUSTER) instanceof ConfigValue.Block block
                ? block.map().entries().stream()
                        .filter(entry -> Stream.of(keys).anyMatch(entry.key()::equalsIgnoreCase))
                        .map(entry -> entry.value())
                : Stream.empty();
    }

    /** A value that is not text yields an invalid address. */
    private static String textOf(ConfigValue value) {
        return Objects.requireNonNullElse(value.text(), ":");
    }

    /** Accepts a URL, with or without scheme, login and port, or a port alone. */
    private static Optional<HostPort> address(String url) {
        int scheme = url.indexOf("://");
        String address = url.substring(Math.max(url.lastIndexOf('@') + 1, scheme < 0 ? 0 : scheme + 3))
                .replaceFirst("/$", "");
        return HostPort.parse(address).or(() -> HostPort.parse(address + ":" + ROUTE_PORT));
    }
}
