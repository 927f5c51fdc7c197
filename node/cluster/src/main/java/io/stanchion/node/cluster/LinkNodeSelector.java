package io.stanchion.node.cluster;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.stanchion.gateway.link.LinkGroup;
import io.stanchion.raftsm.command.AssignLinks;
import io.stanchion.raftsm.model.LinkAssignment;
import io.stanchion.raftsm.model.ServingNodeAssignments;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of a leader about links. Requests are lost at each change of a serving node, so a serving node stays as long as it can serve.
 * Owned by the thread of {@link LinkAssigner}.
 */
final class LinkNodeSelector {
    /** A new route peer reaches the nodes one after the other. */
    static final long FEWER_LINKS_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** After a pause of the leader, all followers look silent, and their answers arrive one after the other. A pause adds no polls. */
    static final int SILENT_POLLS_MAX = 8;

    private final String leader;

    /** By node ID: the consecutive polls in which that node was silent. */
    private Map<String, Integer> silentPolls = Map.of();

    /** By name: since when the serving node has fewer links than another node. */
    private Map<String, Long> fewerLinksSince = Map.of();

    LinkNodeSelector(String leader) {
        this.leader = leader;
    }

    /** Removes the reaches of the nodes that have been silent for several calls in a row. */
    List<OpenLinkCount> answering(List<OpenLinkCount> reaches, Predicate<String> isSilent) {
        Map<String, Integer> before = silentPolls;
        silentPolls = reaches.stream()
                .map(OpenLinkCount::nodeId)
                .distinct()
                .filter(nodeId -> !nodeId.equals(leader) && isSilent.test(nodeId))
                .collect(toMap(nodeId -> nodeId, nodeId -> before.getOrDefault(nodeId, 0) + 1));
        return reaches.stream()
                .filter(reach -> silentPolls.getOrDefault(reach.nodeId(), 0) <= SILENT_POLLS_MAX)
                .toList();
    }

    /**
     * Returns the assignments to propose now.
     *
     * @param reaches of the nodes that answer this leader, and its own
     */
    List<AssignLinks> select(List<OpenLinkCount> reaches, List<LinkAssignment> assignments, long nowNanos) {
        Map<String, LinkAssignment> current = assignments.stream().collect(toMap(LinkAssignment::name, each -> each));
        Map<String, Long> stillFewer = new HashMap<>();
        List<AssignLinks> changes = new ArrayList<>();
        reaches.stream()
                .filter(reach -> reach.group().hasServingNode())
                .collect(groupingBy(reach -> reach.group().name()))
                .forEach((name, candidates) -> {
                    OpenLinkCount best = best(candidates);
                    LinkAssignment assignment = current.get(name);
                    int links = linksOf(assignment, candidates);
                    if (links == best.links()) {
                        return;
                    }
                    long since = fewerLinksSince.getOrDefault(name, nowNanos);
                    if (links > 0 && nowNanos - since < FEWER_LINKS_NANOS_MAX) {
                        stillFewer.put(name, since);
                    } else {
                        long replaces = assignment == null ? 0 : assignment.epoch();
                        changes.add(new AssignLinks(name, best.nodeId(), best.incarnation(), replaces));
                    }
                });
        fewerLinksSince = stillFewer;
        return changes.isEmpty() ? changes : makingRoom(changes, reaches, assignments);
    }

    /** A user can invent any number of names for hubs. If they fill the table, they must displace only the assignments of links that are gone. */
    private static List<AssignLinks> makingRoom(
            List<AssignLinks> changes, List<OpenLinkCount> reaches, List<LinkAssignment> assignments) {
        Set<String> open = reaches.stream().map(reach -> reach.group().name()).collect(toSet());
        Iterator<LinkAssignment> gone =
                assignments.stream().filter(each -> !open.contains(each.name())).iterator();
        int room = ServingNodeAssignments.SIZE_MAX - assignments.size();
        List<AssignLinks> result = new ArrayList<>();
        for (AssignLinks change : changes) {
            boolean needsRoom = change.replaces() == 0 && --room < 0;
            long replaces = needsRoom && gone.hasNext() ? gone.next().epoch() : change.replaces();
            result.add(new AssignLinks(change.name(), change.nodeId(), change.incarnation(), replaces));
        }
        return result;
    }

    /** Prefers a follower: if it dies, no election delays its replacement, and if the leader dies, no request is lost. */
    private OpenLinkCount best(List<OpenLinkCount> candidates) {
        return Collections.max(
                candidates,
                Comparator.comparingInt(OpenLinkCount::links)
                        .thenComparing(reach -> !reach.nodeId().equals(leader))
                        .thenComparing(OpenLinkCount::nodeId, Comparator.reverseOrder()));
    }

    private static int linksOf(@Nullable LinkAssignment assignment, List<OpenLinkCount> candidates) {
        return candidates.stream()
                .filter(reach -> assignment != null && assignment.isFor(reach.nodeId(), reach.incarnation()))
                .mapToInt(OpenLinkCount::links)
                .sum();
    }

    /**
     * The nodes that have all links of the leader, and more. A leader delivers only through its own links. Leadership cannot move in a circle,
     * because each transfer gains a link and loses none.
     */
    Set<String> betterLeaders(List<OpenLinkCount> reaches) {
        Map<String, Map<LinkGroup, Integer>> byNode = reaches.stream()
                .filter(reach -> !reach.group().isOfDiallingHub())
                .collect(groupingBy(
                        OpenLinkCount::nodeId, toMap(OpenLinkCount::group, OpenLinkCount::links, Math::max)));
        Map<LinkGroup, Integer> own = byNode.getOrDefault(leader, Map.of());
        Set<String> better = new TreeSet<>();
        byNode.forEach((nodeId, links) -> {
            boolean hasAll = own.entrySet().stream()
                    .allMatch(group -> links.getOrDefault(group.getKey(), 0) >= group.getValue());
            if (hasAll && !links.equals(own)) {
                better.add(nodeId);
            }
        });
        return better;
    }
}
