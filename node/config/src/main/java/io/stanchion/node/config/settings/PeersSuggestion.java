package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.type.HostPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Suggests the {@code peers} setting for a nats-streaming-server configuration, which lists the names of the other nodes and, in another
 * block, the addresses of their routes. If the file does not link addresses to nodes, they are paired in order, and the administrator must
 * check the result.
 */
final class PeersSuggestion {
    private static final int PORT = 6222;

    private final SettingValues values;
    private final Set<String> names;
    private final Map<String, String> hosts;

    PeersSuggestion(SettingValues values, Peers peers) {
        this.values = values;
        this.names =
                new TreeSet<>(peers.members().stream().map(Peers.Member::nodeId).toList());
        String self = values.get(ClusterSettings.NODE_ID);
        if (!self.isEmpty()) {
            names.add(self);
        }
        this.hosts = hosts(names, self);
    }

    /** The host of one of the nodes. */
    String anyHost() {
        String name = names.iterator().next();
        return hosts.getOrDefault(name, name);
    }

    String text() {
        Map<String, Integer> ports = new HashMap<>();
        return names.stream()
                .map(name -> {
                    String host = hosts.getOrDefault(name, name);
                    int port = ports.merge(host, PORT, (used, first) -> used + 2); // the next port is for Raft
                    return '"' + name + "=" + new HostPort(host, port) + '"';
                })
                .collect(Collectors.joining(", ", "peers: [", "]"));
    }

    /** The hosts of routes by node; a node without a route is not in it. */
    private Map<String, String> hosts(Set<String> names, String self) {
        List<String> routes = new ArrayList<>(routes());
        Map<String, String> hosts = new HashMap<>();
        if (routes.size() > 1 && Set.copyOf(routes).size() == 1) {
            names.forEach(name -> hosts.put(name, routes.get(0))); // all on one machine
            return hosts;
        }
        boolean hasSelf = routes.size() >= names.size();
        for (String name : names) {
            routes.stream()
                    .filter(host -> host.equals(name) || host.startsWith(name + "."))
                    .findFirst()
                    .ifPresent(host -> hosts.put(name, host));
        }
        routes.removeAll(hosts.values());
        Iterator<String> others = routes.iterator();
        for (String name : names) {
            if (!hosts.containsKey(name) && others.hasNext() && (hasSelf || !name.equals(self))) {
                hosts.put(name, others.next());
            }
        }
        return hosts;
    }

    /** The hosts of all routes, in their order. */
    private List<String> routes() {
        return Stream.of(ServerModeValidator.NATS_CLUSTER, ServerModeValidator.ROUTES)
                .flatMap(setting -> Stream.ofNullable(values.find(setting)))
                .flatMap(PeersSuggestion::urls)
                .flatMap(url ->
                        HostPort.parse(url.substring(Math.max(url.lastIndexOf('@'), url.lastIndexOf('/')) + 1))
                                .stream())
                .filter(address -> !address.host().isEmpty())
                .distinct()
                .map(HostPort::host)
                .toList();
    }

    private static Stream<String> urls(ConfigValue value) {
        String text = value.text();
        if (text != null) {
            return Stream.of(text.split(",", -1)).map(String::strip);
        } else if (value instanceof Listing list) {
            return list.elements().stream().flatMap(PeersSuggestion::urls);
        } else if (value instanceof Block block) {
            return block.map().entries().stream()
                    .filter(entry -> entry.key().equalsIgnoreCase("routes"))
                    .map(Entry::value)
                    .flatMap(PeersSuggestion::urls);
        }
        return Stream.empty();
    }
}
