package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.syntax.Suggestions;
import io.stanchion.node.config.type.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses in the top-level block {@code cluster} and its flags. In nats-streaming-server they connect the embedded NATS servers; here
 * the route port becomes the peer port, and the routes become seeds. A flag overrides the file.
 */
final class NatsClusterBlock {
    static final int DEFAULT_PORT = 6222;

    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9_.:%-]*");

    private static final List<String> ADDRESS_KEYS =
            List.of("listen", "host", "net", "port", "advertise", "cluster_advertise", "routes");

    private static final Pattern URL = Pattern.compile("(?:\\s*[A-Za-z-]+://[^/@]*@)?[^,]+");

    private final ConfigErrors errors;
    private String listenUrl = "";
    private String routeUrls = "";
    private HostPort listen = new HostPort("", 0);
    private HostPort advertise = new HostPort("", 0);
    private List<HostPort> seeds = List.of();

    /** @param errors receives each address that cannot be read, without its text: a URL may contain a password */
    NatsClusterBlock(SettingValues values, ConfigErrors errors) {
        this.errors = errors;
        if (values.find(ServerModeValidator.NATS_CLUSTER) instanceof Block block) {
            boolean readsAllKeys = !JetStreamClusterSettings.areOn(values);
            block.map().entries().stream()
                    .filter(entry -> readsAllKeys || isAddressKey(entry.key()))
                    .forEach(this::read);
        }
        readSetting(values, ServerModeValidator.NATS_CLUSTER_LISTEN, "listen");
        readSetting(values, ServerModeValidator.NATS_CLUSTER_ADVERTISE, "advertise");
        readSetting(values, ServerModeValidator.ROUTES, "routes");
        if (values.isSet(ClusterSettings.SEEDS)) {
            String list = String.join(",", values.get(ClusterSettings.SEEDS));
            seeds = addresses(list, values.locationOf(ClusterSettings.SEEDS), "streaming.cluster.seeds");
        }
    }

    /** The host is empty and the port is 0 where they are not set. */
    HostPort listen() {
        return listen;
    }

    /** The host is empty and the port is 0 where they are not set. */
    HostPort advertise() {
        return advertise;
    }

    List<HostPort> seeds() {
        return seeds;
    }

    /** The address to listen on and the routes as they were written, with their logins. */
    List<String> urls() {
        return Stream.concat(Stream.of(listenUrl), split(routeUrls).stream()).toList();
    }

    static boolean isAddressKey(String key) {
        return ADDRESS_KEYS.contains(key.toLowerCase(Locale.ROOT));
    }

    /** Only a URL with a scheme may have a comma in its password. */
    private static List<String> split(String urls) {
        return URL.matcher(urls).results().map(MatchResult::group).toList();
    }

    private void readSetting(SettingValues values, Setting<ConfigValue> flag, String key) {
        ConfigValue value = values.find(flag);
        if (value != null) {
            read(new Entry(key, values.locationOf(flag), value));
        }
    }

    private void read(Entry entry) {
        String key = entry.key().toLowerCase(Locale.ROOT);
        switch (key) {
            case "listen", "host", "net", "port" -> {
                listenUrl = textOf(entry.value());
                HostPort given = address(entry);
                listen = new HostPort(
                        given.host().isEmpty() ? listen.host() : given.host(),
                        given.port() == 0 ? listen.port() : given.port());
            }
            case "advertise", "cluster_advertise" -> advertise = address(entry);
            case "routes" -> {
                routeUrls = textOf(entry.value());
                seeds = addresses(routeUrls, entry.location(), "cluster.routes");
            }
            case "nats_routes" -> {} // false, or this block would be read as routes
            default ->
                errors.warn(
                        entry.location(),
                        "cluster." + key + ": no effect here: only the addresses of this block are used, and the nodes"
                                + " authenticate with streaming.cluster.secret or streaming.cluster.tls"
                                + Suggestions.hint(key, ADDRESS_KEYS));
        }
    }

    /** A list becomes its elements with commas between them. A value without text becomes text that is no address. */
    private static String textOf(ConfigValue value) {
        return value instanceof Listing list
                ? String.join(
                        ",",
                        list.elements().stream().map(NatsClusterBlock::textOf).toList())
                : Objects.requireNonNullElse(value.text(), "?");
    }

    private HostPort address(Entry entry) {
        HostPort address = parse(textOf(entry.value()));
        if (address == null) {
            refuse(entry.location(), "cluster." + entry.key());
            return new HostPort("", 0);
        }
        return address;
    }

    private List<HostPort> addresses(String list, SourceLocation location, String key) {
        List<HostPort> found = new ArrayList<>();
        for (String text : split(list)) {
            HostPort address = parse(text);
            if (address != null && !address.host().isEmpty()) {
                String host =
                        address.host().equals("0.0.0.0") ? "127.0.0.1" : address.host(); // as nats-server dials it
                found.add(new HostPort(host, address.port() == 0 ? DEFAULT_PORT : address.port()));
            } else if (!text.isBlank()) {
                refuse(location, key);
            }
        }
        return found.stream().distinct().toList();
    }

    private void refuse(SourceLocation location, String key) {
        errors.add(location, key, "has an invalid address; write host:port or nats://host:port, with a fixed port");
    }

    /** Parses {@code [scheme://][login@][host][:port]}, or a port alone. */
    static @Nullable HostPort parse(String url) {
        String text = url.strip().replaceFirst("^[A-Za-z-]+://", "").replaceFirst("/$", "");
        String address = text.substring(text.lastIndexOf('@') + 1);
        HostPort parsed =
                HostPort.parse(address).or(() -> HostPort.parse(address + ":0")).orElse(null);
        return parsed != null
                        && parsed.port() >= 0
                        && HOST.matcher(parsed.host()).matches()
                ? parsed
                : null;
    }
}
