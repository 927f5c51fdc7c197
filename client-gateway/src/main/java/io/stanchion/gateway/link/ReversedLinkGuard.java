package io.stanchion.gateway.link;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.status.LinkIdentity;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Refuses the leaf links with {@code hub: true} that would duplicate or lose messages. A spoke sends each message on all its links, so only one
 * node may dial it. A hub that dials reaches the services only at the serving node, so it needs a link to that node.
 *
 * <p>Owned by the thread of the timers; any thread may call the public methods.
 */
public final class ReversedLinkGuard {
    /** What another node has reported may be outdated for this long. */
    private static final int DUPLICATE_POLLS_MAX = 5;

    /** A hub has this long to reconnect to the serving node. */
    private static final int UNSERVED_POLLS_MAX = 30;

    private final Set<LinkServingState> links;
    private final NodeMetadata facts;
    private final Predicate<LinkGroup> isServedHere;

    /** Of two nodes with links to one spoke, the one with the lower value keeps its link. */
    private final String rank = UUID.randomUUID().toString();

    /** The consecutive polls in which a link has broken a rule. */
    private Map<LinkServingState, Integer> faultyPolls = Map.of();

    ReversedLinkGuard(Set<LinkServingState> links, NodeMetadata facts, Predicate<LinkGroup> isServedHere) {
        this.links = links;
        this.facts = facts;
        this.isServedHere = isServedHere;
    }

    public boolean isDialledByAnotherNode(String account, String serverId) {
        return !firstWith(hash(account, serverId), ofOthers(Topic.DIALLED_SPOKE))
                .isEmpty();
    }

    /** Why a hub that dials cannot have a link to this node; empty if it can. */
    public String refusalOfHub(LinkIdentity hub) {
        return refusalOfHub(hub, ofOthers(Topic.SERVED_HUB));
    }

    private String refusalOfHub(LinkIdentity hub, NavigableSet<String> served) {
        boolean isUnserved = !isServedHere.test(LinkGroup.ofDiallingHubs(hub.account()))
                && !firstWith(hash(hub.account()), served).isEmpty()
                && !served.contains(hubFact(hub));
        return isUnserved
                ? "this hub has no link to the node that serves the hubs of its account; give it a remote for each node, all with the same user"
                : "";
    }

    /** Whether another node serves a hub of this account that has no link to this node. A takeover would then close the links of that hub. */
    boolean lacksServedHub(String account, List<LinkIdentity> hubs) {
        String prefix = hash(account);
        Set<String> linked = hubs.stream().map(ReversedLinkGuard::hubFact).collect(toSet());
        return !isServedHere.test(LinkGroup.ofDiallingHubs(account))
                && facts.ofOthers(Topic.SERVED_HUB).stream()
                        .anyMatch(hub -> hub.startsWith(prefix) && !linked.contains(hub));
    }

    void poll() {
        List<LinkServingState> spokes = links.stream()
                .filter(each -> each.kind() == HopKind.LEAF && each.link().isDialled())
                .toList();
        List<LinkServingState> hubs =
                links.stream().filter(LinkServingState::isOfDiallingHub).toList();
        facts.set(
                Topic.DIALLED_SPOKE,
                spokes.stream().map(spoke -> spokeKey(spoke) + rank).toList());
        reportServed(hubs);

        Map<LinkServingState, Integer> before = faultyPolls;
        faultyPolls = new HashMap<>();
        NavigableSet<String> dialled = ofOthers(Topic.DIALLED_SPOKE);
        for (LinkServingState spoke : spokes) {
            String key = spokeKey(spoke);
            String other = firstWith(key, dialled);
            if (!other.isEmpty() && other.compareTo(key + rank) < 0 && count(spoke, before) > DUPLICATE_POLLS_MAX) {
                spoke.link().fail("another node has a link to this spoke", "", CloseReason.DUPLICATE_LINK);
            }
        }
        NavigableSet<String> served = ofOthers(Topic.SERVED_HUB);
        for (LinkServingState hub : hubs) {
            String refusal = refusalOfHub(hub.link().identity(), served);
            if (!refusal.isEmpty() && count(hub, before) > UNSERVED_POLLS_MAX) {
                hub.link().fail(refusal, refusal, CloseReason.PROTOCOL_VIOLATION);
            }
        }
    }

    /** The number of values is limited. The account with most hubs comes last, so that it displaces no other. */
    private void reportServed(List<LinkServingState> hubs) {
        Map<LinkGroup, Set<String>> byGroup = hubs.stream()
                .filter(hub -> isServedHere.test(hub.group()))
                .collect(groupingBy(
                        LinkServingState::group,
                        mapping(hub -> hubFact(hub.link().identity()), toSet())));
        facts.set(
                Topic.SERVED_HUB,
                byGroup.values().stream()
                        .sorted(Comparator.comparingInt(Set::size))
                        .flatMap(Set::stream)
                        .toList());
    }

    private int count(LinkServingState link, Map<LinkServingState, Integer> before) {
        int polls = before.getOrDefault(link, 0) + 1;
        faultyPolls.put(link, polls);
        return polls;
    }

    private NavigableSet<String> ofOthers(Topic topic) {
        return new TreeSet<>(facts.ofOthers(topic));
    }

    /** Empty if no value has the prefix. */
    private static String firstWith(String prefix, NavigableSet<String> values) {
        String next = values.ceiling(prefix);
        return next != null && next.startsWith(prefix) ? next : "";
    }

    private static String spokeKey(LinkServingState spoke) {
        LinkIdentity identity = spoke.link().identity();
        return hash(identity.account(), identity.serverId());
    }

    /** Includes the user, because anybody can claim the name of a cluster. */
    private static String hubFact(LinkIdentity hub) {
        return hash(hub.account()) + hash(hub.user(), hub.cluster());
    }

    private static String hash(String... names) {
        return UUID.nameUUIDFromBytes(String.join("\n", names).getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
