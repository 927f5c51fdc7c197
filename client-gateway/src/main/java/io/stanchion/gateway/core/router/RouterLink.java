package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.ShrinkingMap;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One link in one router: the interest that the other server has announced, the interest that this node announces to it, and the
 * messages in both directions. Thread-safe. The lock of this object is taken before the lock of the router, and never for a message.
 */
public final class RouterLink implements AutoCloseable {
    private static final AtomicLong NUMBERS = new AtomicLong();

    private final Router router;
    private final InterestTable table;
    private final IngressOrigin origin;
    private final Login login;
    private final Outgoing outgoing;

    /** What the other server has announced. Guarded by this, like the next two fields. */
    private final Map<Key, Integer> weights = new ShrinkingMap<>();

    private long interestBytes;
    private @Nullable LinkInterestView view;

    private volatile LinkServingMode serviceMode;
    private volatile Set<String> borrowers = Set.of();
    private volatile boolean isClosed;

    /**
     * One announcement of the other server.
     *
     * @param queueGroup null for plain subscriptions
     */
    public record Key(Subject pattern, @Nullable Subject queueGroup, String spokeCluster) {
        // Written out, because the generated methods of a record are slow without the C2 compiler.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that
                    && pattern.equals(that.pattern)
                    && Objects.equals(queueGroup, that.queueGroup)
                    && spokeCluster.equals(that.spokeCluster);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * pattern.hashCode() + Objects.hashCode(queueGroup)) + spokeCluster.hashCode();
        }
    }

    /** @param cluster the cluster name of a leaf node, or the name of the cluster behind a gateway; otherwise empty */
    public RouterLink(Router router, HopKind kind, String cluster, Login login, LinkPeer peer) {
        if (kind == HopKind.LOCAL || kind == HopKind.MESH) {
            throw new IllegalArgumentException("not a kind of link: " + kind);
        }
        this.router = router;
        this.table = router.table();
        long number = NUMBERS.incrementAndGet();
        if (kind == HopKind.SUPER_CLUSTER) {
            this.origin = new IngressOrigin(kind, number, "", cluster, false, "");
            router.gatewayClusters().put(number, cluster);
        } else {
            this.origin = new IngressOrigin(kind, number, cluster, false);
        }
        this.login = login;
        this.outgoing = new Outgoing(peer);
        this.serviceMode = ForwardingTable.initialServiceMode(kind);
    }

    /** The login of the subscribers behind the link. */
    public Login login() {
        return login;
    }

    public HopKind kind() {
        return origin.kind();
    }

    /**
     * Sets the weight of an announcement; 0 withdraws it. An invalid pattern is ignored.
     *
     * @param spokeCluster empty for that of the link
     * @return the change of the weight that counts
     */
    public synchronized int onInterest(
            Subject pattern, @Nullable Subject queueGroup, String spokeCluster, long weight) {
        if (isClosed || !pattern.isPattern() || pattern.tokenCount() > Subject.PATTERN_TOKENS_MAX) {
            return 0;
        }
        Key key = new Key(
                pattern, queueGroup, origin.withSpokeCluster(spokeCluster).spokeCluster());
        int after = LinkInterest.limited(queueGroup, weight);
        Integer known = after == 0 ? weights.remove(key) : weights.put(key, after);
        int before = known == null ? 0 : known;
        if (after != before) {
            interestBytes += (Integer.signum(after) - Integer.signum(before))
                    * SubscriptionHeapCost.link(pattern, queueGroup, key.spokeCluster, login);
            set(key, after);
        }
        return after - before;
    }

    private void set(Key key, int weight) {
        IngressOrigin from = origin.withSpokeCluster(key.spokeCluster);
        table.set(key.pattern, new LinkInterest(outgoing, from, key.queueGroup, login, weight, router.nanoTime()));
        for (String node : borrowers) {
            announceTo(node, key, weight);
        }
    }

    private void announceTo(String borrower, Key key, int weight) {
        table.announceToBorrower(key.pattern, key.queueGroup, login, origin.withNode(borrower), weight);
    }

    /** A copy of the announcements of the other server, with their weights. */
    public synchronized Map<Key, Integer> interest() {
        return new LinkedHashMap<>(weights);
    }

    /** 0 if the other server has not announced it. */
    public synchronized int weightOf(Key key) {
        return weights.getOrDefault(key, 0);
    }

    public synchronized int interestCount() {
        return weights.size();
    }

    /** The {@link SubscriptionHeapCost} of the announcements of the other server. */
    public synchronized long interestBytes() {
        return interestBytes;
    }

    /** Whether the other server has announced plain interest in exactly this pattern. Takes no lock. */
    public boolean hasAnnounced(Subject pattern) {
        for (LinkInterest each : table.trie().at(pattern).links().plain()) {
            if (each.next().equals(outgoing)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Delivers a message of the other server to the plain subscribers and to the named queue groups.
     *
     * @param match a current match for the message's subject; null to look it up
     * @param spokeCluster empty for that of the link
     */
    public void deliver(Message message, @Nullable SubjectMatch match, List<Subject> queueGroups, String spokeCluster) {
        if (!isClosed) {
            SubscriberSet interests = match == null ? table.trie().match(message.subject()) : match.interests();
            router.receive(message, interests, queueGroups, origin.withSpokeCluster(spokeCluster), serviceMode);
        }
    }

    /** The same for a traced message. */
    public void deliver(Message message, List<Subject> queueGroups, String spokeCluster, MessageTrace trace) {
        if (!isClosed) {
            router.receive(message, queueGroups, origin.withSpokeCluster(spokeCluster), serviceMode, trace);
        }
    }

    /**
     * Calls the listener for all present interest before this method returns, and then for every change.
     *
     * @param isBySpoke whether each spoke cluster has a sum of its own
     */
    public synchronized void announce(InterestFilter filter, LinkInterestListener listener, boolean isBySpoke) {
        if (view != null) {
            throw new IllegalStateException("the link is announcing already");
        }
        show(new LinkInterestView(
                origin,
                isBySpoke,
                listener,
                filter,
                serviceMode,
                router.offersStreamingToLinks(),
                transit(),
                router.mappingSources(),
                borrowers));
    }

    /** Announces the difference before it returns. Has no effect before {@link #announce}. */
    public synchronized void changeFilter(InterestFilter filter) {
        if (view != null) {
            show(view.with(filter, serviceMode, transit(), router.mappingSources(), borrowers));
        }
    }

    /** Announces how the sources of the router's mappings have changed. */
    public synchronized void announceMappings() {
        if (view != null && ForwardingTable.allows(kind(), SubscriptionScope.IMPORT)) {
            changeFilter(view.filter());
        }
    }

    /** Delivers a message of a leaf link under the subject that {@link Router#map} has returned. */
    public void deliverMapped(Message message, @Nullable MessageTrace trace) {
        if (!isClosed) {
            router.receiveMapped(message, origin, serviceMode, trace);
        }
    }

    public LinkServingMode serviceMode() {
        return serviceMode;
    }

    /** Announces the difference before it returns. */
    public synchronized void setServiceMode(LinkServingMode mode) {
        boolean changesAnnouncements = (mode == LinkServingMode.OFF) != (serviceMode == LinkServingMode.OFF);
        serviceMode = mode;
        if (view != null && changesAnnouncements) {
            show(view.with(view.filter(), mode, transit(), router.mappingSources(), borrowers));
        }
    }

    /** Null unless messages pass between this hub and the gateways, see {@link ForwardingTable#allowsTransit}. */
    public @Nullable HubTransit transit() {
        return router.transitHubs().get(origin.link());
    }

    /** Announces the difference before it returns. */
    public synchronized void setTransit(HubTransit transit) {
        boolean hasChanged = !isClosed && !transit.equals(router.transitHubs().put(origin.link(), transit));
        if (hasChanged && view != null) {
            changeFilter(view.filter());
        }
    }

    /** The IDs of the nodes to which this link is lent. */
    public Set<String> borrowers() {
        return borrowers;
    }

    /** Lets exactly these other nodes use this link to a hub, see {@link ForwardingTable#allowsLoan}. Announces the difference before it returns. */
    public synchronized void lendTo(Set<String> nodeIds) {
        Set<String> former = borrowers;
        if (isClosed || nodeIds.equals(former)) {
            return;
        }
        borrowers = Set.copyOf(nodeIds);
        router.borrowers().compute(origin.link(), (link, known) -> borrowers.isEmpty() ? null : borrowers);
        if (view != null) { // first, so that the hub knows the inbox of a borrower's first request
            changeFilter(view.filter());
        }
        former.stream()
                .filter(node -> !nodeIds.contains(node))
                .forEach(node -> weights.keySet().forEach(key -> announceTo(node, key, 0)));
        nodeIds.stream()
                .filter(node -> !former.contains(node))
                .forEach(node -> weights.forEach((key, weight) -> announceTo(node, key, weight)));
    }

    /** Changes the {@link Router#destination} of every subscriber behind this link, as a reconnect does. */
    public void renewPath() {
        outgoing.path = outgoing.newPath();
    }

    private void show(LinkInterestView changed) {
        if (!isClosed) {
            table.replace(view, changed);
            view = changed;
        }
    }

    /** Ends the announcements, and forgets the interest of the other server. Idempotent. */
    @Override
    public void close() {
        close(Runnable::run);
    }

    /** Like {@link #close()}, but removes each announcement of the other server in a task of its own. No message is routed to them meanwhile. */
    public synchronized void close(Executor removals) {
        isClosed = true;
        router.transitHubs().remove(origin.link());
        router.borrowers().remove(origin.link());
        router.gatewayClusters().remove(origin.link());
        if (view != null) {
            table.remove(view);
        }
        weights.keySet().forEach(key -> removals.execute(() -> set(key, 0)));
        weights.clear();
        interestBytes = 0;
    }

    private final class Outgoing implements NextHop {
        private final LinkPeer peer;
        private volatile Path path = newPath();

        Outgoing(LinkPeer peer) {
            this.peer = peer;
        }

        @Override
        public @Nullable Path path() {
            return isClosed ? null : path;
        }

        private Path newPath() {
            return new Path() {
                @Override
                public boolean isWritable() {
                    return peer.isWritable();
                }

                @Override
                public boolean hasRoomForResponses() {
                    return peer.hasRoomForResponses();
                }
            };
        }

        @Override
        public boolean accepts(Message message) {
            return !isClosed && !wouldActAsRequest(message) && !isForAnotherUser(message) && peer.accepts(message);
        }

        /**
         * A user can name the subject of a streaming request as an inbox. No service of this cluster takes what is sent there, but another
         * partition would take it as a request of the link, with the link's rights.
         */
        private boolean wouldActAsRequest(Message message) {
            return message.recipient() != null
                    && router.streaming().isRequest(RoutedReplyPrefix.strip(message.subject()));
        }

        /** Other servers know no recipients, so they would pass the message to any subscriber. */
        private boolean isForAnotherUser(Message message) {
            AuthorizedRecipient recipient = message.recipient();
            return recipient != null && !router.resolve(recipient).includes(login) && !isHeartbeatToInbox(message);
        }

        /**
         * A restricted publisher may have reconnected to the other server, and would lose its session without heartbeats. They are empty, and the
         * only streaming messages with a reply subject. A custom prefix does not count, because any subject with an ID looks like such an inbox.
         */
        private static boolean isHeartbeatToInbox(Message message) {
            String prefix =
                    message.isForStreamingUser() && message.reply() != null ? InboxPrefix.of(message.subject()) : null;
            return prefix != null && (prefix.isEmpty() || prefix.equals(InboxPrefix.DEFAULT));
        }

        @Override
        public long roundTripNanos() {
            return peer.roundTripNanos();
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin from) {
            peer.send(asSent(message, from), queueGroups, from.spokeCluster());
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin from, MessageTrace trace) {
            peer.send(asSent(message, from), queueGroups, from.spokeCluster(), trace);
        }

        private Message asSent(Message message, IngressOrigin from) {
            return kind() == HopKind.SUPER_CLUSTER ? router.replies().forOtherCluster(message, from) : message;
        }

        /** The protocol of links has no pages. */
        @Override
        public void forward(MessagePage page) {
            tryForward(page);
        }

        @Override
        public boolean tryForward(MessagePage page) {
            return page.offerEach(message -> {
                boolean isAccepted = accepts(message);
                if (isAccepted) {
                    peer.send(message, List.of(), "");
                }
                return isAccepted;
            });
        }
    }
}
