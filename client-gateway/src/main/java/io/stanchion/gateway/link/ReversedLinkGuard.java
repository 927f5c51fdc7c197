package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.status.LinkIdentity;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Leaves a spoke that the nodes dial with {@code hub: true} to one node, because a spoke sends each message on all its links.
 *
 * <p>Owned by the thread of the timers; any thread may call the public methods.
 */
public final class ReversedLinkGuard {
    /** What another node has reported may be outdated for this long. */
    private static final int DUPLICATE_POLLS_MAX = 5;

    private final Set<LinkServingState> links;
    private final NodeMetadata facts;

    /** Of two nodes with links to one spoke, the one with the lower value keeps its link. */
    private final String rank = UUID.randomUUID().toString();

    /** The consecutive polls in which a link has been a duplicate. */
    private Map<LinkServingState, Integer> faultyPolls = Map.of();

    ReversedLinkGuard(Set<LinkServingState> links, NodeMetadata facts) {
        this.links = links;
        this.facts = facts;
    }

    public boolean isDialledByAnotherNode(String account, String serverId) {
        return !firstWith(hash(account, serverId), ofOthers(Topic.DIALLED_SPOKE))
                .isEmpty();
    }

    void poll() {
        List<LinkServingState> spokes = links.stream()
                .filter(each -> each.kind() == HopKind.LEAF && each.link().isDialled())
                .toList();
        facts.set(
                Topic.DIALLED_SPOKE,
                spokes.stream().map(spoke -> spokeKey(spoke) + rank).toList());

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

    private static String hash(String... names) {
        return UUID.nameUUIDFromBytes(String.join("\n", names).getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
