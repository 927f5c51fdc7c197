package io.stanchion.chaos.nemesis.model;

import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The nodes that a fault targets. */
public enum Targets {
    LEADER("leader"),
    FOLLOWER("follower"),
    /** Of a fault-tolerance group. */
    ACTIVE("active"),
    ANY("any"),
    /** The largest minority, with the leader in it. */
    MINORITY("minority"),
    MAJORITY("majority"),
    ALL("all");

    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);

    private final String label;

    Targets(String label) {
        this.label = label;
    }

    /** The label in the name of a nemesis. */
    public String label() {
        return label;
    }

    public Guarantee guarantee() {
        return this == MAJORITY || this == ALL ? Guarantee.LONG : Guarantee.SHORT;
    }

    public List<NodeProcess> choose(ProcessCluster cluster, RandomGenerator random) {
        return switch (this) {
            case LEADER -> List.of(cluster.awaitLeader(LEADER_TIMEOUT));
            case FOLLOWER -> some(cluster.followersOf(cluster.awaitLeader(LEADER_TIMEOUT)), 1, random);
            case ACTIVE -> List.of(cluster.awaitActive(cluster.nodes(), LEADER_TIMEOUT));
            case ANY -> some(cluster.nodes(), 1, random);
            case MINORITY -> minority(cluster, random);
            case MAJORITY -> some(cluster.nodes(), cluster.nodes().size() / 2 + 1, random);
            case ALL -> some(cluster.nodes(), cluster.nodes().size(), random);
        };
    }

    private static List<NodeProcess> minority(ProcessCluster cluster, RandomGenerator random) {
        NodeProcess leader = cluster.awaitLeader(LEADER_TIMEOUT);
        List<NodeProcess> chosen = new ArrayList<>(List.of(leader));
        chosen.addAll(some(cluster.followersOf(leader), (cluster.nodes().size() - 1) / 2 - 1, random));
        return chosen;
    }

    public static String names(List<NodeProcess> nodes) {
        return nodes.stream().map(NodeProcess::id).collect(Collectors.joining(", "));
    }

    /** Returns {@code count} of the nodes, in random order. */
    public static List<NodeProcess> some(List<NodeProcess> nodes, int count, RandomGenerator random) {
        List<NodeProcess> left = new ArrayList<>(nodes);
        List<NodeProcess> chosen = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            chosen.add(left.remove(random.nextInt(left.size())));
        }
        return List.copyOf(chosen);
    }
}
