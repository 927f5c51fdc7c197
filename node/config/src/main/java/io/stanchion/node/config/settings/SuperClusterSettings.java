package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.supercluster.RemoteClusterConfig;
import io.stanchion.gateway.link.supercluster.SuperClusterConfig;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.security.TlsType;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The block {@code gateway}, which makes this cluster part of a super-cluster. */
final class SuperClusterSettings {
    static final LinkPortSettings PORT = new LinkPortSettings(Section.GATEWAY, "other clusters");

    static final Setting<String> NAME = PORT.fixed("name", ValueTypes.TEXT, "", "name of this cluster");
    static final Setting<String> ADVERTISE = PORT.fixed(
            "advertise", new AdvertiseType(), "", "host[:port] that other clusters are told", "gateway_advertise");
    static final Setting<ServerLogin> AUTHORIZATION =
            PORT.reloaded("authorization", ServerLogin.TYPE, ServerLogin.NONE, "the login of all clusters");
    static final Setting<TlsSettings> TLS =
            PORT.reloaded("tls", new TlsType(TlsType.Port.SERVERS), TlsSettings.OFF, "certificates of both sides");
    static final Setting<List<RemoteClusterConfig>> REMOTES =
            PORT.reloaded("gateways", new RemoteClustersType(), List.of(), "the other clusters");
    static final Setting<Boolean> REJECT_UNKNOWN = PORT.reloaded(
            "reject_unknown_cluster reject_unknown", ValueTypes.BOOL, false, "link only to the listed clusters");
    static final Setting<Integer> CONNECT_RETRIES = PORT.reloaded(
            "connect_retries",
            ValueTypes.count(0, Integer.MAX_VALUE),
            0,
            "further attempts to reach a discovered cluster");
    static final Setting<Boolean> CONNECT_BACKOFF =
            PORT.reloaded("connect_backoff", ValueTypes.BOOL, false, "wait longer after each failed attempt");

    private SuperClusterSettings() {}

    static boolean areOn(SettingValues values) {
        return PORT.isOpen(values);
    }

    static @Nullable SuperClusterConfig build(SettingValues values) {
        ServerLogin login = values.get(AUTHORIZATION);
        List<String> hosts = values.get(REMOTES).stream()
                .flatMap(remote -> remote.urls().stream())
                .map(LinkUrl::host)
                .toList();
        return !areOn(values)
                ? null
                : new SuperClusterConfig(
                        values.get(NAME),
                        values.get(PORT.host),
                        values.get(PORT.port),
                        values.get(ADVERTISE),
                        login.user(),
                        login.password().value(),
                        values.get(TLS).withPeers(login.user(), hosts),
                        PORT.timeouts(values, login.timeout(), SuperClusterConfig.PING_INTERVAL_MAX_MILLIS),
                        values.get(REJECT_UNKNOWN),
                        values.get(CONNECT_RETRIES),
                        values.get(CONNECT_BACKOFF),
                        values.get(REMOTES));
    }

    static void check(SettingValues values, ConfigErrors errors) {
        boolean hasName = !values.get(NAME).isEmpty();
        if (areOn(values) && !hasName) {
            errors.add(
                    values.locationOf(PORT.port),
                    "gateway.name",
                    "is missing; add the name by which other clusters know this cluster, the same on all its nodes");
        } else if (!areOn(values) && (hasName || !values.get(REMOTES).isEmpty())) {
            errors.add(
                    values.locationOf(hasName ? NAME : REMOTES),
                    "gateway.port",
                    "is missing, and other clusters connect back to it; add port: " + SuperClusterConfig.DEFAULT_PORT);
        }
        if (!values.get(TLS).isOn()) {
            values.get(REMOTES).stream()
                    .filter(remote -> remote.tls() == null)
                    .forEach(remote -> PORT.refuseTlsUrls(remote.urls(), REMOTES, values, errors));
        }
    }
}
