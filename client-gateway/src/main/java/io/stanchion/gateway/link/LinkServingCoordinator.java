package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.link.status.LinkIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Decides which links of this node reach its services. Thread-safe.
 *
 * <p>A leaf node or a gateway of another cluster sends each request to one of our nodes, so every node serves those links. A hub or a route
 * peer sends a request to each node that has announced interest. So only one node serves them: the node that the log has {@link #assign assigned}.
 */
public final class LinkServingCoordinator {
    private static final long POLL_MILLIS = 100;

    /** One more user outweighs any number of hubs, because a user can claim many cluster names. */
    private static final int USER_WEIGHT = 1_024;

    private final Timers timers;
    private final AtomicBoolean isPolling = new AtomicBoolean();
    private final AtomicLong refusalBytes = new AtomicLong();
    private final LongSupplier clusterNanos;
    private final Set<LinkServingState> links = ConcurrentHashMap.newKeySet();

    /** The links without those that other servers have opened to send requests: few, however many leaf nodes connect. */
    private final Set<LinkServingState> outbound = ConcurrentHashMap.newKeySet();

    private final DuplicateServerDetector rivals;
    private final LostAckRecovery lostAcks;
    private final ReversedLinkGuard reversedLinks;
    private volatile ToLongFunction<String> epochs = name -> 0;
    private volatile BooleanSupplier mayBeReplaced = () -> false;

    /**
     * @param timers must run all tasks on one thread
     * @param clusterNanos Unix nanoseconds on a clock that the nodes agree on; 0 if there is none
     */
    public LinkServingCoordinator(NodeMetadata facts, Timers timers, LongSupplier clusterNanos) {
        this.clusterNanos = clusterNanos;
        this.timers = timers;
        this.rivals = new DuplicateServerDetector(links, facts);
        this.lostAcks = new LostAckRecovery(links, facts);
        this.reversedLinks = new ReversedLinkGuard(links, facts, group -> epochOf(group) != 0);
    }

    /**
     * Registers an established link.
     *
     * @param peer the name of the spoke cluster or of the other cluster, or empty. For a link to a hub, the name of our account
     * @param serverName of the other server
     */
    public LinkServingState open(Link link, HopKind kind, String peer, String serverName) {
        LinkGroup group = kind == HopKind.HUB && !link.isDialled()
                ? LinkGroup.ofDiallingHubs(peer)
                : LinkGroup.of(kind, peer.isEmpty() ? serverName : peer);
        LinkServingState served = new LinkServingState(this, link, kind, group, serverName, clusterNanos.getAsLong());
        link.reportStreaming(() -> served.state().name().toLowerCase(Locale.ROOT));
        links.add(served);
        if (group.hasServingNode() || (kind == HopKind.SUPER_CLUSTER && link.isDialled())) {
            outbound.add(served);
        }
        if (!isPolling.getAndSet(true)) { // a node that never has a link never polls
            timers.schedule(0, this::poll);
        }
        return served;
    }

    private void poll() {
        timers.schedule(POLL_MILLIS, this::poll);
        rivals.poll();
        lostAcks.poll();
        reversedLinks.poll();
    }

    void onClosed(LinkServingState link) {
        links.remove(link);
        outbound.remove(link);
    }

    /**
     * Sets the links that this node serves. An epoch must come from an entry that this node has applied: a request that the node receives
     * afterwards must be later than that entry.
     *
     * @param epochsByName for the name of a {@link LinkGroup}; 0 if another node serves it, or none
     */
    public void assign(ToLongFunction<String> epochsByName) {
        epochs = epochsByName;
        outbound.forEach(LinkServingState::update);
    }

    /** @param condition whether the assignments of this node may be outdated; called on any thread */
    public void distrustAssignmentsIf(BooleanSupplier condition) {
        mayBeReplaced = condition;
    }

    /**
     * The number of open links in each group to which every node needs links of its own: hubs, routes and other clusters. For hubs that
     * dial, a score.
     */
    public Map<LinkGroup, Integer> reach() {
        Map<LinkGroup, Integer> counts = new HashMap<>();
        Map<LinkGroup, List<LinkIdentity>> diallingHubs = new HashMap<>();
        for (LinkServingState link : outbound) {
            if (link.isOfDiallingHub()) {
                diallingHubs
                        .computeIfAbsent(link.group(), group -> new ArrayList<>())
                        .add(link.link().identity());
            } else {
                counts.merge(link.group(), 1, Integer::sum);
            }
        }
        diallingHubs.forEach((group, hubs) -> counts.put(group, score(hubs)));
        return counts;
    }

    /** Users count first, and their clusters break ties. The lowest score displaces no serving node. */
    private int score(List<LinkIdentity> hubs) {
        if (reversedLinks.lacksServedHub(hubs.get(0).account(), hubs)) {
            return 1;
        }
        long users = hubs.stream().map(LinkIdentity::user).distinct().count();
        long clusters = hubs.stream()
                .map(hub -> List.of(hub.user(), hub.cluster()))
                .distinct()
                .count();
        return (int) ((users - 1) * USER_WEIGHT + Math.min(clusters, USER_WEIGHT));
    }

    long epochOf(LinkGroup group) {
        return epochs.applyAsLong(group.name());
    }

    public ReversedLinkGuard reversedLinks() {
        return reversedLinks;
    }

    /** Whether this node is probably cut off from the others. */
    public boolean mayBeReplaced() {
        return mayBeReplaced.getAsBoolean();
    }

    long addRefusalBytes(long bytes) {
        return refusalBytes.addAndGet(bytes);
    }

    DuplicateServerDetector rivals() {
        return rivals;
    }

    /** The link that carries the responses to the requests of this one. A connection between gateways has only one direction. */
    LinkServingState responseLinkOf(LinkServingState link) {
        if (link.kind() != HopKind.SUPER_CLUSTER) {
            return link;
        }
        return outbound.stream()
                .filter(other -> other.group().equals(link.group()))
                .findAny()
                .orElse(link);
    }
}
