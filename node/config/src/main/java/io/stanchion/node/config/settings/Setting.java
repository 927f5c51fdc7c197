package io.stanchion.node.config.settings;

import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One setting: its names in files and on the command line, its value type, and its default.
 *
 * @param reloadScope what a reload changes
 * @param names the keys in files, of which the first is printed; empty for a setting that is set through others
 * @param flags the command-line flags, without dashes
 * @param defaultValue null if there is no default
 */
public record Setting<T>(
        Section section,
        ReloadScope reloadScope,
        List<String> names,
        List<String> flags,
        ValueType<T> type,
        @Nullable T defaultValue,
        String description) {
    /** The blocks of a file. */
    public enum Section {
        TOP(""),
        WEBSOCKET("websocket"),
        MQTT("mqtt"),
        TIERED_STORAGE("tiered_storage"),
        JETSTREAM("jetstream"),
        JETSTREAM_LIMITS("jetstream.limits"),
        JETSTREAM_BATCH("jetstream.limits.batch"),
        LEAFNODES("leafnodes"),
        GATEWAY("gateway"),
        ROUTES("cluster"),
        STREAMING("streaming"),
        STORE_LIMITS("streaming.store_limits"),
        FILE_OPTIONS("streaming.file_options"),
        SQL_OPTIONS("streaming.sql_options"),
        SQL_MIRROR("streaming.sql_mirror"),
        STREAMING_TLS("streaming.tls"),
        CLUSTER("streaming.cluster"),
        CLUSTER_TLS("streaming.cluster.tls");

        private final String path;

        Section(String path) {
            this.path = path;
        }

        public String path() {
            return path;
        }

        /** Whether the setting with this full name configures links to other NATS servers. */
        public static boolean isOfLinks(String key) {
            return Stream.of(LEAFNODES, GATEWAY, ROUTES).anyMatch(block -> key.startsWith(block.path + "."));
        }

        public String pathOf(String key) {
            return path.isEmpty() ? key : path + "." + key;
        }
    }

    /** @param names separated by spaces; empty for none */
    public static <T> Setting<T> of(
            Section section, String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return of(section, ReloadScope.RESTART, names, type, preset, about, flags);
    }

    public static <T> Setting<T> of(
            Section section,
            ReloadScope scope,
            String names,
            ValueType<T> type,
            @Nullable T preset,
            String about,
            String... flags) {
        List<String> inFile = names.isEmpty() ? List.of() : List.of(names.split(" "));
        return new Setting<>(section, scope, inFile, List.of(flags), type, preset, about);
    }

    /** Settings are constants. The generated methods of a record would add 20 ms to each start. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return names.hashCode();
    }

    public String name() {
        return names.get(0);
    }

    /** The name with its enclosing blocks, such as {@code streaming.cluster.secret}. */
    String path() {
        return section.pathOf(name());
    }

    /** Whether its text may hold a password, a token or a key. */
    public boolean isSecret() {
        return type.holdsSecret();
    }

    /** Secret settings, and unsupported settings whose value is never read: a route URL may contain credentials. */
    public boolean mayHoldSecret() {
        return isSecret() || type == ValueTypes.ANYTHING;
    }

    /** Whether this is a key {@code listen} that sets the keys {@code host} and {@code port} of its block. */
    boolean isHostAndPort() {
        return type == ValueTypes.HOST_PORT && name().equals("listen");
    }

    public boolean isBoolean() {
        return type == ValueTypes.BOOL;
    }
}
