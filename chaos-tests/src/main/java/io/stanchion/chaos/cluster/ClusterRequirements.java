package io.stanchion.chaos.cluster;

import io.stanchion.testkit.LinkKind;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster setup that a fault requires.
 *
 * @param nodes how many nodes at least
 * @param parts what the machine has to provide
 * @param settings lines for the {@code streaming} block of each node's configuration
 * @param launcher finds the program with which the nodes start for the first time
 */
public record ClusterRequirements(int nodes, Set<Part> parts, List<String> settings, Supplier<Path> launcher) {
    /** Clients behind a link reach the JetStream of the nodes by this domain. */
    public static final String JETSTREAM_DOMAIN = "chaos";

    /** The setting with which the data is in an SQL database. */
    public static final String SQL_STORE = "store: SQL";

    /** Nodes with JetStream expose the channels whose names begin with this token. */
    public static final String EXPOSED_PREFIX = "bridge";

    private static final Supplier<Path> THIS_BUILD = Installation::launcher;

    /** Three processes on loopback. */
    public static final ClusterRequirements PLAIN = of();

    /**
     * Caches whether this machine supports a part. The probe takes a moment, and its result does not change during a
     * run.
     */
    private static final Map<Part, Optional<String>> OBSTACLES = new ConcurrentHashMap<>();

    private static final Map<Part, LinkKind> LINK_KINDS = Map.of(
            Part.HUB, LinkKind.HUB,
            Part.SPOKE, LinkKind.SPOKE,
            Part.SUPER_CLUSTER, LinkKind.SUPER_CLUSTER,
            Part.ROUTE, LinkKind.ROUTE);

    /** A layer between a node and the machine, in which faults are injected. */
    public enum Part {
        /** Each node has its own network namespace, and links that can be cut. */
        NETWORKS,
        /** The links of the nodes can also lose, delay and slow down what they carry. */
        LOSSY_LINKS,
        /** Each node's data is on its own small file system, which can lose power or fill up. */
        DISKS,
        /** Each node's clock and fsync calls go through a libc interposer that can inject faults. */
        LIBC,
        /** The nodes are a fault-tolerance group on one data directory, and not a Raft cluster. */
        SHARED_STORE,
        /** The nodes offload all but their newest messages to {@link ProcessCluster#objectDirectory}. */
        TIERED_STORAGE,
        /** The nodes serve JetStream. */
        JETSTREAM,

        /** The nodes serve MQTT, on a port that {@link NodeMonitor#mqttPort} tells. It needs JetStream. */
        MQTT,
        /** The clients connect to a real nats-server, which is a leaf node of the cluster. */
        HUB,
        /** The clients connect to a real nats-server, of which each node is a leaf node. */
        SPOKE,
        /** The clients connect to a real nats-server, which is another cluster of a super-cluster. */
        SUPER_CLUSTER,
        /** The clients connect to a real nats-server, to which each node has a route. */
        ROUTE;

        private Optional<String> tryOut() {
            return switch (this) {
                case NETWORKS -> NodeNetworks.skipReason();
                case LOSSY_LINKS -> LossyLinks.skipReason();
                case DISKS -> NodeDisks.skipReason();
                case SHARED_STORE, TIERED_STORAGE, JETSTREAM, MQTT -> Optional.empty();
                case LIBC -> LibcInterposer.skipReason();
                case HUB, SPOKE, SUPER_CLUSTER, ROUTE -> LinkedServer.skipReason();
            };
        }
    }

    public ClusterRequirements {
        parts = Set.copyOf(parts);
        settings = List.copyOf(settings);
    }

    /** Three nodes with these parts. */
    public static ClusterRequirements of(Part... parts) {
        Set<Part> wanted = EnumSet.noneOf(Part.class);
        wanted.addAll(List.of(parts));
        return new ClusterRequirements(3, wanted, List.of(), THIS_BUILD);
    }

    public ClusterRequirements ofSize(int size) {
        return new ClusterRequirements(size, parts, settings, launcher);
    }

    /** With another build of the program. */
    public ClusterRequirements startedBy(Supplier<Path> other) {
        return new ClusterRequirements(nodes, parts, settings, other);
    }

    /** With JetStream and MQTT, unless the nodes have routes to a nats-server or an SQL store: they refuse these combinations. */
    public ClusterRequirements andJetStreamIfPossible() {
        if (has(Part.ROUTE) || settings.contains(SQL_STORE)) {
            return this;
        }
        Set<Part> wanted = EnumSet.of(Part.JETSTREAM, Part.MQTT);
        wanted.addAll(parts);
        return new ClusterRequirements(nodes, wanted, settings, launcher);
    }

    /** With these settings after its own. */
    public ClusterRequirements andSettings(String... lines) {
        return new ClusterRequirements(
                nodes, parts, Stream.concat(settings.stream(), Stream.of(lines)).toList(), launcher);
    }

    /** Whether the nodes and the clients are connected in the same way. One cluster can then meet both requirements. */
    public boolean hasSameTopology(ClusterRequirements other) {
        return nodes == other.nodes
                && linkKind().equals(other.linkKind())
                && has(Part.SHARED_STORE) == other.has(Part.SHARED_STORE);
    }

    /** The parts and settings of both, which must have the {@link #hasSameTopology same topology}. */
    public ClusterRequirements and(ClusterRequirements other) {
        return new ClusterRequirements(
                nodes,
                Stream.concat(parts.stream(), other.parts.stream()).collect(Collectors.toSet()),
                Stream.concat(settings.stream(), other.settings.stream())
                        .distinct()
                        .toList(),
                launcher);
    }

    boolean hasNetworks() {
        return has(Part.NETWORKS) || has(Part.LOSSY_LINKS);
    }

    Optional<LinkKind> linkKind() {
        return parts.stream().map(LINK_KINDS::get).filter(Objects::nonNull).findFirst();
    }

    public boolean has(Part part) {
        return parts.contains(part);
    }

    /** Why this machine cannot provide it; empty if it can. */
    public Optional<String> skipReason() {
        return Stream.of(Part.values())
                .filter(this::has)
                .map(part -> OBSTACLES.computeIfAbsent(part, Part::tryOut))
                .flatMap(Optional::stream)
                .findFirst();
    }
}
