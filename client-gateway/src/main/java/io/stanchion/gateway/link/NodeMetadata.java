package io.stanchion.gateway.link;

import io.stanchion.gateway.core.ListenerRegistration;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * What the nodes of one cluster tell each other for their links, such as the addresses of their ports. The mesh sends all values of a node
 * when it connects and after each change. The values of a node disappear with its connection. Thread-safe.
 *
 * <p>Listeners get no values, and are called without a lock. They read the current values, so the order of their calls does not matter.
 */
public final class NodeMetadata {
    /** Other servers are the source of some values, so their number and length are limited. Values beyond the limits are dropped. */
    static final int VALUES_MAX = 1024;

    static final int VALUE_LENGTH_MAX = 512;

    /** The name of a constant is its name in the mesh. */
    public enum Topic {
        /** The ID of the node's NATS server. */
        SERVER_ID,
        /** The name of the node's NATS server. */
        SERVER_NAME,
        /** {@code host:port} of the port for leaf nodes. */
        LEAF_URL,
        /** {@code host:port} of the port for WebSockets, if it accepts leaf nodes. */
        LEAF_WEBSOCKET_URL,
        /** The number of accepted leaf links in each account that limits them. */
        LEAF_COUNT,
        /** {@code host:port} of the port for other clusters. */
        GATEWAY_URL,
        /** The ID and the {@code host:port} of each server to which the node has a route. */
        ROUTED_SERVER,
        /** How many links the node has to hubs, to route peers and to each other cluster. */
        LINK_REACH,
        /** The clients behind links for which the node has found another streaming server with our cluster ID. */
        RIVAL,
        /** For each link to a hub, a route peer or another cluster that the node serves: the period of that service, and its clients. */
        SERVICE_PERIOD,
        /** The servers to which the node has dialled a link with {@code hub: true}. */
        DIALLED_SPOKE,
        /** Each {@link HubLogin} of the hubs that have dialled the node. */
        HUB_LOGIN,
        /** One link of each hub that has dialled the node. */
        OFFERED_LINK,
        /** The offered links of other nodes that the node uses. */
        BORROWED_LINK,
        /** An ID for each borrowed link that the node has just given back. */
        RETURNED_LINK,
        /** The returns of other nodes that the node has seen. */
        CONFIRMED_RETURN,
        /** The IDs of the node's remotes with {@code hub: true}. */
        SPOKE_REMOTE,
        /** The other clusters that the node knows. */
        REMOTE_CLUSTER
    }

    private record Listener(Topic topic, Runnable onChange) {}

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> ownListeners = new CopyOnWriteArrayList<>();

    // Guarded by this.
    private final Map<Topic, Set<String>> own = new EnumMap<>(Topic.class);
    private final Map<String, Map<Topic, Set<String>>> peers = new HashMap<>();

    /** Replaces the values of this node. An empty collection withdraws them. */
    public void set(Topic topic, Collection<String> values) {
        Set<String> next = limited(values);
        Set<String> before;
        synchronized (this) {
            before = next.isEmpty() ? own.remove(topic) : own.put(topic, next);
        }
        if (!next.equals(before == null ? Set.of() : before)) {
            ownListeners.forEach(Runnable::run);
        }
    }

    /** The values of the other connected nodes, sorted. */
    public synchronized Set<String> ofOthers(Topic topic) {
        return union(peers.values().stream(), topic);
    }

    /** The values of one other node, sorted; none while it is not connected. */
    public synchronized Set<String> ofPeer(String nodeId, Topic topic) {
        return peers.getOrDefault(nodeId, Map.of()).getOrDefault(topic, Set.of());
    }

    /** The values of each other connected node, by its ID. */
    public synchronized Map<String, Set<String>> byPeer(Topic topic) {
        Map<String, Set<String>> values = new HashMap<>();
        peers.keySet().forEach(nodeId -> values.put(nodeId, ofPeer(nodeId, topic)));
        return values;
    }

    /** The values of this node and of the other connected nodes, sorted. */
    public synchronized Set<String> ofAll(Topic topic) {
        return union(Stream.concat(Stream.of(own), peers.values().stream()), topic);
    }

    /**
     * Reports the changes of {@link #ofOthers} until the result is closed.
     *
     * @param onChange runs on a thread of the mesh, and must not block
     */
    public ListenerRegistration listen(Topic topic, Runnable onChange) {
        Listener listener = new Listener(topic, onChange);
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** The values of this node, for the mesh. */
    public synchronized Map<Topic, Set<String>> own() {
        return new EnumMap<>(own);
    }

    /** Reports the changes of {@link #own}, on the thread that has made them. */
    public void onOwnChange(Runnable onChange) {
        ownListeners.add(onChange);
    }

    /** Replaces the values of another node. The map is empty for a node that is not connected. */
    public void setPeer(String nodeId, Map<Topic, ? extends Collection<String>> values) {
        Map<Topic, Set<String>> next = new EnumMap<>(Topic.class);
        values.forEach((topic, ofTopic) -> next.put(topic, limited(ofTopic)));
        Map<Topic, Set<String>> changed = new EnumMap<>(Topic.class);
        synchronized (this) {
            Stream.of(Topic.values()).forEach(topic -> changed.put(topic, ofOthers(topic)));
            if (next.isEmpty()) {
                peers.remove(nodeId);
            } else {
                peers.put(nodeId, next);
            }
            changed.entrySet().removeIf(before -> before.getValue().equals(ofOthers(before.getKey())));
        }
        listeners.stream()
                .filter(listener -> changed.containsKey(listener.topic()))
                .forEach(listener -> listener.onChange().run());
    }

    private static Set<String> limited(Collection<String> values) {
        return sorted(values.stream()
                .filter(value -> value.length() <= VALUE_LENGTH_MAX)
                .limit(VALUES_MAX));
    }

    private static Set<String> union(Stream<Map<Topic, Set<String>>> nodes, Topic topic) {
        return sorted(nodes.flatMap(node -> node.getOrDefault(topic, Set.of()).stream()));
    }

    private static Set<String> sorted(Stream<String> values) {
        NavigableSet<String> sorted = new TreeSet<>();
        values.forEach(sorted::add);
        return Collections.unmodifiableNavigableSet(sorted);
    }
}
