package io.stanchion.node.config.settings;

import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.SyslogConfig;
import io.stanchion.node.config.SyslogConfig.Network;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Logging to syslog. As in nats-server, {@code log_file} takes precedence over {@code remote_syslog}, and that over {@code syslog}. */
final class SyslogSettings {
    private static final Setting<Boolean> LOCAL = Setting.of(
            Section.TOP,
            ReloadScope.LOG,
            "syslog",
            ValueTypes.BOOL,
            false,
            "log to the syslog of this machine",
            "s",
            "syslog");
    private static final Setting<String> REMOTE = Setting.of(
            Section.TOP,
            ReloadScope.LOG,
            "remote_syslog",
            ValueTypes.TEXT,
            "",
            "log to this syslog server, like udp://localhost:514",
            "r",
            "remote_syslog");
    private static final Setting<String> NAME = Setting.of(
            Section.STREAMING,
            ReloadScope.LOG,
            "syslog_name",
            ValueTypes.TEXT,
            "",
            "tag in syslog, instead of the name of the program",
            "syslog_name");

    static final List<Setting<?>> ALL = List.of(LOCAL, REMOTE, NAME);

    private static final Pattern NETWORK_URL =
            Pattern.compile("(?i)(udp|tcp)://(\\[[^/@]+]|[^/@:\\s]*)(?::(\\d{1,5}))?/?");
    private static final String UNIX_SCHEME = "unix://";
    private static final int PORT = 514;
    private static final int PORT_MAX = 65_535;

    private SyslogSettings() {}

    private static boolean areOn(SettingValues values) {
        return values.get(LOCAL) || !values.get(REMOTE).isEmpty();
    }

    /** The default tag is the name by which the program was started. */
    static void settle(SettingValues values, ProgramName program) {
        if (areOn(values) && values.get(NAME).isEmpty()) {
            values.put(NAME, program.executable(), values.locationOf(NAME));
        }
    }

    static void check(SettingValues values, ConfigErrors errors) {
        String url = values.get(REMOTE);
        if (!url.isEmpty() && tryParse(url, "") == null) {
            errors.add(
                    values.locationOf(REMOTE),
                    REMOTE.name(),
                    "must be a URL like \"udp://localhost:514\", \"tcp://localhost:514\" or \"unix:///dev/log\"");
        }
        if (areOn(values) && !values.get(SettingDefinitions.LOG_FILE).isEmpty()) {
            Setting<?> ignored = url.isEmpty() ? LOCAL : REMOTE;
            errors.warn(values.locationOf(ignored), ignored.name() + ": no effect here: the log goes to log_file");
        }
    }

    /** Null if the log goes to a file or to the terminal. */
    static @Nullable SyslogConfig build(SettingValues values) {
        if (!areOn(values) || !values.get(SettingDefinitions.LOG_FILE).isEmpty()) {
            return null;
        }
        String tag = values.get(NAME).replaceAll("[^!-~]|[:\\[\\]]", "-"); // these characters would end the tag
        String url = values.get(REMOTE);
        return url.isEmpty() ? new SyslogConfig(Network.LOCAL, "", tag) : tryParse(url, tag);
    }

    private static @Nullable SyslogConfig tryParse(String url, String tag) {
        if (url.startsWith(UNIX_SCHEME + "/")) {
            return new SyslogConfig(Network.UNIX, url.substring(UNIX_SCHEME.length()), tag);
        }
        Matcher parts = NETWORK_URL.matcher(url);
        if (!parts.matches()) {
            return null;
        }
        Network network = Network.valueOf(parts.group(1).toUpperCase(Locale.ROOT));
        String host = parts.group(2).isEmpty() ? "localhost" : parts.group(2);
        int port = parts.group(3) == null ? PORT : Integer.parseInt(parts.group(3));
        return port == 0 || port > PORT_MAX ? null : new SyslogConfig(network, host + ":" + port, tag);
    }
}
