package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.router.HopKind;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
    private final HubLinkLoans loans;
    private final HubLoginRegistry hubLogins;
    private volatile ToLongFunction<String> epochs = name -> 0;
    private volatile BooleanSupplier mayBeReplaced = () -> false;
    private volatile Runnable onReachGrown = () -> {};

    /**
     * @param timers must run all tasks on one thread
     * @param clusterNanos Unix nanoseconds on a clock that the nodes agree on; 0 if there is none
     */
    public LinkServingCoordinator(NodeMetadata facts, Timers timers, LongSupplier clusterNanos) {
        this.clusterNanos = clusterNanos;
        this.timers = timers;
        this.rivals = new DuplicateServerDetector(links, facts);
        this.lostAcks = new LostAckRecovery(links, facts);
        this.reversedLinks = new ReversedLinkGuard(links, facts);
        this.loans = new HubLinkLoans(outbound, facts);
        this.hubLogins = new HubLoginRegistry(facts);
        var unused = facts.listen(NodeMetadata.Topic.OFFERED_LINK, this::startPolling);
        if (!facts.ofOthers(NodeMetadata.Topic.OFFERED_LINK).isEmpty()) {
            startPolling();
        }
    }

    /**
     * Registers an established link.
     *
     * @param peer the name of the spoke cluster or of the other cluster, or empty. For a link to a hub, the name of our account
     * @param serverName of the other server
     */
    public LinkServingState open(Link link, HopKind kind, String peer, String serverName) {
        return open(link, kind, LinkGroup.of(kind, peer.isEmpty() ? serverName : peer), serverName);
    }

    /** The same with a given group, for a hub that dials. */
    public LinkServingState open(Link link, HopKind kind, LinkGroup group, String serverName) {
        LinkServingState served = new LinkServingState(this, link, kind, group, serverName, clusterNanos.getAsLong());
        link.reportStreaming(() -> served.state().name().toLowerCase(Locale.ROOT));
        links.add(served);
        if (group.hasServingNode() || (kind == HopKind.SUPER_CLUSTER && link.isDialled())) {
            outbound.add(served);
            onReachGrown.run();
        }
        startPolling();
        return served;
    }

    /** A node never polls if it neither has a link nor can borrow one. */
    private void startPolling() {
        if (!isPolling.getAndSet(true)) {
            timers.schedule(0, this::poll);
        }
    }

    /**
     * Whether another node has a link of this hub and user, but in another group. That happens while the nodes reload one after the other, if the user
     * gets its first permissions or loses all of them. Two groups would store each message twice, so this node must borrow that link meanwhile.
     */
    public boolean wouldSplitHub(HubLogin login) {
        return hubLogins.contradicts(login);
    }

    /** To be called before the link of a hub that dials is established. The result completes when the node no longer uses another node's link to that hub. */
    public CompletableFuture<Void> prepareForHub(Link link, HubLogin login) {
        startPolling();
        hubLogins.add(link, login);
        return loans.replaceWith(link, login.group());
    }

    private void poll() {
        timers.schedule(POLL_MILLIS, this::poll);
        rivals.poll();
        lostAcks.poll();
        reversedLinks.poll();
        loans.poll();
        hubLogins.poll();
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

    /** @param listener runs when {@link #reach} has gained a link, on the thread of that link. It must not block */
    public void onReachGrown(Runnable listener) {
        onReachGrown = listener;
    }

    /**
     * The number of open links in each group to which every node needs links of its own: hubs, routes and other clusters. A hub that
     * dials sends its messages on each of its links, so a node with one link counts 2, and a node with several counts 1.
     */
    public Map<LinkGroup, Integer> reach() {
        Map<LinkGroup, Integer> counts = new HashMap<>();
        outbound.forEach(link -> counts.merge(link.group(), 1, Integer::sum));
        counts.replaceAll((group, count) -> group.isOfDiallingHub() ? (count == 1 ? 2 : 1) : count);
        return counts;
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
