package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.supercluster.RemoteClusterConfig;
import io.stanchion.gateway.mqtt.MqttOptions;
import io.stanchion.gateway.mqtt.PacketIdShare;
import io.stanchion.gateway.net.MqttConfig;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.security.AuthorizationType;
import io.stanchion.node.config.security.TlsType;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The block {@code mqtt}. Without a port, the rest has no effect. */
final class MqttSettings {
    private static final List<Setting<?>> TABLE = new ArrayList<>();
    private static final MqttOptions DEFAULTS = MqttOptions.DEFAULTS;
    private static final ValueType<Duration> TIME = ValueTypes.duration(Duration.ZERO);

    static final Setting<HostPort> LISTEN = add("listen", ValueTypes.HOST_PORT, null, "address and port for MQTT");
    static final Setting<String> HOST = add("host net", ValueTypes.TEXT, "0.0.0.0", "address for MQTT");
    static final Setting<Integer> PORT =
            add("port", ValueTypes.PORT, 0, "port for MQTT, -1 for any free one, off if not given");
    static final Setting<TlsSettings> TLS =
            add("tls", new TlsType(TlsType.Port.OTHER), TlsSettings.OFF, "certificate for this port");
    static final Setting<Authorization> AUTHORIZATION = add(
            "authorization authentication",
            new AuthorizationType(),
            null,
            "who may connect here, in place of the others");
    static final Setting<String> NO_AUTH_USER =
            add("no_auth_user", ValueTypes.TEXT, "", "user that clients without a login become here");
    static final Setting<Duration> ACK_WAIT =
            add("ack_wait ackwait", TIME, DEFAULTS.ackWait(), "until an unacknowledged message is sent again");
    static final Setting<Integer> MAX_ACK_PENDING = add(
            "max_ack_pending max_pending max_inflight",
            ValueTypes.count(0, 0xffff),
            DEFAULTS.ackPendingMax(),
            "unacknowledged messages of one subscription");
    static final Setting<Duration> INACTIVE_THRESHOLD = add(
            "consumer_inactive_threshold consumer_auto_cleanup",
            TIME,
            Duration.ZERO,
            "until an offline session loses its messages; 0 for never");
    static final Setting<Duration> API_TIMEOUT =
            add("js_api_timeout api_timeout", TIME, DEFAULTS.openTimeout(), "to open a session");
    static final Setting<String> DOMAIN =
            add("js_domain", ValueTypes.TEXT, "", "the JetStream domain that stores the sessions");
    static final Setting<Integer> STREAM_REPLICAS = add(
            "stream_replicas",
            ValueTypes.count(-1, 5),
            0,
            "selects the tier of an account's limits; every node stores the streams");
    static final Setting<Boolean> REJECT_QOS2 =
            add("reject_qos2_publish", ValueTypes.BOOL, false, "disconnect clients that publish with QoS 2");
    static final Setting<Boolean> DOWNGRADE_QOS2 =
            add("downgrade_qos2_subscribe", ValueTypes.BOOL, false, "grant subscriptions QoS 1 at most");

    static final List<Setting<?>> ALL = List.copyOf(TABLE);

    private MqttSettings() {}

    private static <T> Setting<T> add(String names, ValueType<T> type, @Nullable T preset, String about) {
        boolean isBound =
                names.equals("listen") || names.startsWith("host") || names.equals("port") || names.equals("js_domain");
        Setting<T> setting = Setting.of(
                Setting.Section.MQTT, isBound ? ReloadScope.RESTART : ReloadScope.CLIENTS, names, type, preset, about);
        TABLE.add(setting);
        return setting;
    }

    static boolean areOn(SettingValues values) {
        return values.get(PORT) != 0;
    }

    /** As in nats-server, 0 selects the default. */
    static MqttConfig build(SettingValues values) {
        if (!areOn(values)) {
            return MqttConfig.OFF;
        }
        return new MqttConfig(
                values.get(HOST),
                values.get(PORT),
                values.get(TLS),
                WebSocketSettings.authenticator(values, AUTHORIZATION, NO_AUTH_USER),
                new MqttOptions(
                        values.get(ACK_WAIT).isZero() ? DEFAULTS.ackWait() : values.get(ACK_WAIT),
                        values.get(MAX_ACK_PENDING) == 0 ? DEFAULTS.ackPendingMax() : values.get(MAX_ACK_PENDING),
                        values.get(INACTIVE_THRESHOLD),
                        values.get(API_TIMEOUT).isZero() ? DEFAULTS.openTimeout() : values.get(API_TIMEOUT),
                        values.get(STREAM_REPLICAS),
                        values.get(REJECT_QOS2),
                        values.get(DOWNGRADE_QOS2),
                        packetIds(values),
                        foreignDomain(values)));
    }

    private static String foreignDomain(SettingValues values) {
        String domain = values.get(DOMAIN);
        return JetStreamBlock.isOn(values) && domain.equals(values.get(JetStreamBlock.DOMAIN)) ? "" : domain;
    }

    /** With {@code js_domain}, a device has one session in all clusters. */
    private static PacketIdShare packetIds(SettingValues values) {
        List<String> listed = values.get(SuperClusterSettings.REMOTES).stream()
                .map(RemoteClusterConfig::name)
                .toList();
        return SuperClusterSettings.areOn(values) && values.get(DOMAIN).isEmpty()
                ? PacketIdShare.of(values.get(SuperClusterSettings.NAME), listed)
                : PacketIdShare.ALL;
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (!areOn(values)) {
            return;
        }
        String domain = values.get(DOMAIN);
        boolean hasLinks = LeafSettings.areOn(values) || SuperClusterSettings.areOn(values);
        if (!DefaultDomainSettings.isDomain(domain)) {
            errors.add(values.locationOf(DOMAIN), DOMAIN.path(), DefaultDomainSettings.RULE);
        } else if (!foreignDomain(values).isEmpty() && !hasLinks) {
            errors.add(
                    values.locationOf(DOMAIN),
                    DOMAIN.path(),
                    "no leaf link or gateway leads to another domain; add one, or name the domain of this cluster");
        } else if (domain.isEmpty()
                && !JetStreamBlock.isOn(values)
                && !(hasLinks && !values.get(DefaultDomainSettings.DOMAINS).isEmpty())) {
            errors.add(
                    values.locationOf(PORT),
                    "mqtt",
                    "MQTT clients keep their sessions in JetStream; add jetstream {}"
                            + (hasLinks ? ", or name the domain of another cluster in js_domain" : ""));
        } else if (domain.isEmpty() && SuperClusterSettings.areOn(values)) {
            errors.warn(
                    values.locationOf(PORT),
                    "mqtt: each cluster of this super-cluster has its own sessions, so a device that changes its cluster misses its subscriptions and its backlog; set js_domain to the same domain in all clusters");
        }
    }
}
