package io.stanchion.gateway.core.router;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sums of what links have announced for one pattern and queue group. Thousands of leaf nodes may be in one group, and each of them is
 * told the sum of the others after every change. So the members are added up once, and each link subtracts its own part. Immutable.
 */
final class LinkQueueWeights {
    private static final HopKind[] HOPS = HopKind.values();
    static final LinkQueueWeights NONE = new LinkQueueWeights(List.of());

    // Each array has one sum for each hop.
    private final long[] total = new long[HOPS.length];
    private final long[] withoutLeafLinks = new long[HOPS.length];
    private final Map<String, long[]> bySpokeCluster = new HashMap<>();
    /** For the links of this node only. */
    private final Map<Long, long[]> byLink = new HashMap<>();
    /** For the leaf links of other nodes. */
    private final Map<String, Long> byNode = new HashMap<>();

    private final Set<String> otherClusters = new HashSet<>();

    @SuppressWarnings("EnumOrdinal") // an index of HOPS
    private LinkQueueWeights(List<LinkInterest> members) {
        for (LinkInterest each : members) {
            IngressOrigin origin = each.origin();
            int hop = origin.column().ordinal();
            total[hop] += each.weight();
            withoutLeafLinks[hop] += each.rank() == LinkInterest.Rank.LEAF_LINK ? 0 : each.weight();
            bySpokeCluster.computeIfAbsent(origin.spokeCluster(), added -> new long[HOPS.length])[hop] += each.weight();
            if (origin.hop() == HopKind.SUPER_CLUSTER) {
                otherClusters.add(origin.gatewayCluster());
            }
            if (!origin.isRelayed()) {
                byLink.computeIfAbsent(origin.link(), added -> new long[HOPS.length])[hop] += each.weight();
            } else if (origin.kind() == HopKind.LEAF) {
                byNode.merge(origin.node(), (long) each.weight(), Long::sum);
            }
        }
    }

    static LinkQueueWeights of(List<LinkInterest> members) {
        return members.isEmpty() ? NONE : new LinkQueueWeights(members);
    }

    /** The weight of the members to which {@link ForwardingTable#allows(IngressOrigin, IngressOrigin)} a message of this link to go. */
    long reachableFrom(IngressOrigin link) {
        long[] own = link.spokeCluster().isEmpty() ? byLink.get(link.link()) : bySpokeCluster.get(link.spokeCluster());
        return sum(link, total) - sum(link, own);
    }

    /**
     * The part of {@link #reachableFrom(IngressOrigin)} that is in one spoke cluster.
     *
     * @param spokeCluster empty for the members without one
     */
    long reachableFrom(IngressOrigin route, String spokeCluster) {
        return sum(route, bySpokeCluster.get(spokeCluster));
    }

    /** The weight of the members behind the leaf links of these other nodes. */
    long behind(Set<String> nodeIds) {
        long sum = 0;
        for (String node : nodeIds) {
            sum += byNode.getOrDefault(node, 0L);
        }
        return sum;
    }

    /** The part of {@link #reachableFrom(IngressOrigin)} that is behind no leaf link. */
    long reachableFromIsolated(IngressOrigin leafLink) {
        return sum(leafLink, withoutLeafLinks);
    }

    /** The clusters behind gateways that have a member. */
    Set<String> otherClusters() {
        return otherClusters;
    }

    /** Whether a member is behind a route, or behind a leaf link of another node. */
    @SuppressWarnings("EnumOrdinal") // an index of HOPS
    boolean hasOtherServerOfCluster() {
        return total[HopKind.MESH.ordinal()] + total[HopKind.ROUTE.ordinal()] > 0;
    }

    Set<String> spokeClusters() {
        return bySpokeCluster.keySet();
    }

    /** Whether this link of this node is among the members. */
    boolean contains(IngressOrigin link) {
        return byLink.containsKey(link.link());
    }

    private static long sum(IngressOrigin link, long @Nullable [] byHop) {
        long sum = 0;
        for (int i = 0; byHop != null && i < HOPS.length; i++) {
            sum += ForwardingTable.row(link.hop()).contains(HOPS[i]) ? byHop[i] : 0;
        }
        return sum;
    }
}
