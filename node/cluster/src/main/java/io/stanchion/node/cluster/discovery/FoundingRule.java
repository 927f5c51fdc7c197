package io.stanchion.node.cluster.discovery;

import io.stanchion.node.config.DiscoveryConfig;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.NodeReport;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Which nodes a new cluster needs. The caller synchronizes.
 *
 * <p>A majority of the listed nodes is not enough: two empty nodes cannot tell a first start from the loss of their disks while the third node
 * is down. So founding is <em>unanimous</em>. With seeds, the lists may differ: each node reports what it still awaits, and a founder must
 * have met every node that any of them knows.
 */
public final class FoundingRule {
    /** The smallest cluster that survives the loss of a disk. */
    private static final int REDUNDANT_SIZE = 3;

    private final DiscoveryConfig settings;
    private final Supplier<String> directoryId;
    private final DiscoveryDialler dialer;
    private final DiscoveredNodes sightings;

    /** Never reset: a node that falls silent must not lower the size of the cluster. */
    private boolean hasMetTwoOthers;

    FoundingRule(
            DiscoveryConfig settings,
            Supplier<String> directoryId,
            DiscoveryDialler dialer,
            DiscoveredNodes sightings) {
        this.settings = settings;
        this.directoryId = directoryId;
        this.dialer = dialer;
        this.sightings = sightings;
    }

    /**
     * The rule for peers and seeds alike. Returns words that complete "waiting for"; empty if a cluster may be founded.
     *
     * @param silent the listed nodes that have not answered
     * @param foundsWithout the nodes that an operator knows to have no data
     */
    public static String awaitedOf(Collection<String> silent, List<String> foundsWithout) {
        if (foundsWithout.containsAll(silent)) {
            return "";
        }
        return String.join(", ", silent)
                + ": a new cluster needs all listed nodes, because a silent one may have data. Start them with the"
                + " same cluster name and secret, or found it with -cluster_bootstrap_without "
                + String.join(",", silent);
    }

    /** How many members a new cluster needs before it serves clients. */
    int nodesExpected(long nowNanos) {
        if (settings.nodesExpected() > 0) {
            return settings.nodesExpected();
        }
        long others = settings.seeds().stream()
                .filter(seed -> !settings.foundsWithout().contains(seed.toString()))
                .filter(seed -> dialer.answersAt(seed).stream()
                        .noneMatch(answer -> answer.getDirectoryId().equals(directoryId.get())))
                .count();
        if (others == 0 && !settings.isJetStreamCluster()) {
            return 1;
        }
        // Seeds are not counted, because several may be names of one node.
        hasMetTwoOthers |= sightings.recent(nowNanos).size() >= 2;
        boolean isPair = others > 0 && !hasMetTwoOthers;
        return isPair ? 2 : REDUNDANT_SIZE;
    }

    /** What this node needs before any node may found a cluster; empty if nothing. Completes "waiting for". */
    String awaited(long nowNanos) {
        List<String> silentSeeds = settings.seeds().stream()
                .filter(seed -> !dialer.hasAnswered(seed))
                .map(HostPort::toString)
                .toList();
        String awaitedSeeds = awaitedOf(silentSeeds, settings.foundsWithout());
        if (!awaitedSeeds.isEmpty()) {
            return "the route " + awaitedSeeds;
        }
        List<NodeReport> met = sightings.recent(nowNanos);
        int missing = nodesExpected(nowNanos) - 1 - met.size();
        if (missing > 0) {
            return missing + " more node(s) for a new cluster; to begin with fewer, set -cluster_bootstrap_expect";
        }
        return sightings
                .silentCandidateBefore(directoryId.get(), nowNanos)
                .map(silent -> DiscoveredNodes.nameOf(silent)
                        + ", which may have founded the cluster; if it is gone for good, restart the waiting node")
                .orElse("");
    }

    /** Why the nodes do not agree to a new cluster yet; empty if they do. */
    String obstacleToUnanimity(HostPort self, long nowNanos) {
        String own = awaited(nowNanos);
        if (!own.isEmpty()) {
            return "waiting for " + own;
        }
        List<NodeReport> met = sightings.recent(nowNanos);
        Set<HostPort> reached = new HashSet<>(Set.of(self));
        met.forEach(other -> reached.add(DiscoveredNodes.addressOf(other.getSelf())));
        for (NodeReport other : met) {
            if (!other.getAwaited().isEmpty()) {
                return DiscoveredNodes.nameOf(other) + " is waiting for " + other.getAwaited();
            }
            for (Member contact : other.getContactsList()) {
                HostPort address = DiscoveredNodes.addressOf(contact);
                if (!reached.contains(address)) {
                    return "waiting for an answer from " + address + ", which " + DiscoveredNodes.nameOf(other)
                            + " has met; each node must reach all others";
                }
            }
        }
        return "";
    }
}
