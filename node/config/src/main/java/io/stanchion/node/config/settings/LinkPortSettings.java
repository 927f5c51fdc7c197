package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The table of one block for links. It begins with the settings that all three blocks have. */
final class LinkPortSettings {
    private static final Duration MILLISECOND = Duration.ofMillis(1);

    private final Section section;
    private final List<Setting<?>> table = new ArrayList<>();

    final Setting<String> host;
    final Setting<Integer> port;
    private final Setting<Duration> pingInterval;
    private final Setting<Integer> pingsMax;
    private final Setting<Duration> writeDeadline;
    private final Setting<Boolean> retriesWrites;

    /** Completes "the port for". */
    final String purpose;

    LinkPortSettings(Section section, String purpose) {
        this.section = section;
        this.purpose = purpose;
        fixed("listen", ValueTypes.HOST_PORT, null, "address and port for " + purpose);
        this.host = fixed("host net", ValueTypes.TEXT, "0.0.0.0", "address for " + purpose);
        this.port = fixed("port", ValueTypes.PORT, 0, "port for " + purpose + ", -1 for any free one");
        this.pingInterval = reloaded("ping_interval", ValueTypes.duration(MILLISECOND), null, "between two pings");
        this.pingsMax = reloaded("ping_max", ValueTypes.count(1, Integer.MAX_VALUE), null, "unanswered pings");
        this.writeDeadline =
                reloaded("write_deadline", ValueTypes.duration(MILLISECOND), null, "for a server to take its bytes");
        this.retriesWrites =
                reloaded("write_timeout", new WriteTimeoutType(true), null, "close ends a link that reads slowly");
    }

    /** Adds a setting that only a restart changes. */
    <T> Setting<T> fixed(String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return add(Setting.of(section, ReloadScope.RESTART, names, type, preset, about, flags));
    }

    /** Adds a setting that a reload changes. */
    <T> Setting<T> reloaded(String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return add(Setting.of(section, ReloadScope.LINKS, names, type, preset, about, flags));
    }

    private <T> Setting<T> add(Setting<T> setting) {
        table.add(setting);
        return setting;
    }

    List<Setting<?>> all() {
        return List.copyOf(table);
    }

    String block() {
        return section.path();
    }

    boolean isOpen(SettingValues values) {
        return values.get(port) != 0;
    }

    /** For URLs that no block {@code tls} applies to. Gateways and routes would send their login there in plain text. */
    void refuseTlsUrls(List<LinkUrl> urls, Setting<?> setting, SettingValues values, ConfigErrors errors) {
        urls.stream()
                .filter(LinkUrl::isTls)
                .forEach(url -> errors.add(
                        values.locationOf(setting),
                        section.pathOf(setting.name()),
                        url + " asks for TLS, which needs a certificate here; add the block " + section.pathOf("tls")));
    }

    /** @param inheritedPingMillisMax limits the server's ping interval, which applies if the block has none */
    LinkTimeouts timeouts(SettingValues values, Duration login, long inheritedPingMillisMax) {
        Duration ping = values.find(pingInterval);
        long inheritedMillis =
                Math.min(values.get(SettingDefinitions.PING_INTERVAL).toMillis(), inheritedPingMillisMax);
        return new LinkTimeouts(
                login.toMillis(),
                ping == null ? inheritedMillis : ping.toMillis(),
                Objects.requireNonNullElse(values.find(pingsMax), 0),
                Objects.requireNonNullElse(values.find(writeDeadline), Duration.ZERO)
                        .toMillis(),
                Objects.requireNonNullElse(values.find(retriesWrites), true));
    }
}
