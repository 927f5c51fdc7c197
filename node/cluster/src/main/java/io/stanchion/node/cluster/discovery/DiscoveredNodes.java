package io.stanchion.node.cluster.discovery;

import io.stanchion.node.config.type.HostPort;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.NodeReport;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The latest reports of other nodes, and what follows from them for a node without a cluster. The caller synchronizes. */
final class DiscoveredNodes {
    static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<HostPort, Sighting> byAddress = new LinkedHashMap<>();

    private record Sighting(NodeReport report, long nanos) {
        boolean isRecent(long nowNanos) {
            return nowNanos - nanos < RECENT_NANOS;
        }
    }

    static HostPort addressOf(Member member) {
        return new HostPort(member.getHost(), member.getPeerPort());
    }

    /** As an operator would name the sender of a report. */
    static String nameOf(NodeReport report) {
        return "node " + report.getSelf().getNodeId() + " at " + addressOf(report.getSelf());
    }

    /** A candidate is kept when it falls silent, because it may have founded a cluster since. */
    void add(NodeReport report, long nowNanos) {
        byAddress
                .values()
                .removeIf(earlier -> earlier.report.getDirectoryId().equals(report.getDirectoryId())
                        || !(earlier.isRecent(nowNanos) || earlier.report.getCandidate()));
        byAddress.put(addressOf(report.getSelf()), new Sighting(report, nowNanos));
    }

    List<NodeReport> recent(long nowNanos) {
        return byAddress.values().stream()
                .filter(sighting -> sighting.isRecent(nowNanos))
                .map(Sighting::report)
                .toList();
    }

    /** A node that belongs to a cluster, with or without a leader. */
    Optional<NodeReport> inCluster(long nowNanos) {
        return recent(nowNanos).stream()
                .filter(report -> report.getMembersCount() > 0)
                .findFirst();
    }

    boolean hasEmptyNodeFor(Member member, long nowNanos) {
        return recent(nowNanos).stream()
                .filter(report -> report.getMembersCount() == 0 && !report.getEstablished())
                .map(NodeReport::getSelf)
                .anyMatch(node -> node.getNodeId().equals(member.getNodeId())
                        || addressOf(node).equals(addressOf(member)));
    }

    Optional<String> rebuildAdvice(long nowNanos) {
        return recent(nowNanos).stream()
                .map(NodeReport::getRebuildAdvice)
                .filter(advice -> !advice.isEmpty())
                .min(Comparator.naturalOrder());
    }

    /** The nodes that lead a cluster. */
    List<NodeReport> leaders(long nowNanos) {
        return recent(nowNanos).stream()
                .filter(report -> report.getMembersCount() > 0
                        && report.getLeader().equals(report.getSelf().getNodeId()))
                .toList();
    }

    /** Of several candidates, the one with the lowest directory ID founds the cluster. Returns one that goes before the given ID. */
    Optional<NodeReport> candidateBefore(String directoryId) {
        return candidatesBefore(directoryId).map(Sighting::report).findFirst();
    }

    /** As {@link #candidateBefore}, among the nodes that were not heard recently. */
    Optional<NodeReport> silentCandidateBefore(String directoryId, long nowNanos) {
        return candidatesBefore(directoryId)
                .filter(sighting -> !sighting.isRecent(nowNanos))
                .map(Sighting::report)
                .findFirst();
    }

    private Stream<Sighting> candidatesBefore(String directoryId) {
        return byAddress.values().stream()
                .filter(sighting -> sighting.report.getCandidate()
                        && sighting.report.getDirectoryId().compareTo(directoryId) < 0);
    }
}
