package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.MemoryBoundedMap;
import io.stanchion.gateway.core.memory.MemoryCharge;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replies of one account that travel by their {@link RoutedReplyPrefix} instead of by interest. Thread-safe.
 *
 * <p>The requester's node adds the prefix while the subscription of the reply is new. The responder's node hides the prefix from its
 * subscribers, remembers it, and adds it to their answers. A routed reply goes to one next hop only, because the permissions of other
 * subscribers are written for the subject without the prefix.
 */
final class RoutedReplies {
    /** As in nats-server: after this time, the interest in a reply subject is expected to have arrived everywhere. */
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int REMEMBERED_MAX = 100_000;
    private static final int ENTRY_BYTES = 24;

    private final InterestTable table;
    private final LongSupplier nanoTime;

    /** By the reply without the prefix; ordered by expiry. Guarded by this. */
    private final MemoryBoundedMap<Remembered> remembered =
            new MemoryBoundedMap<>(REMEMBERED_MAX, entry -> ENTRY_BYTES + entry.routed.heapBytes());

    /** Guarded by this. */
    private long latestNanos;

    private volatile boolean isRemembering;

    /** Null unless this node belongs to a super-cluster. */
    private volatile @Nullable Subject ownPrefix;

    private record Remembered(Subject routed, long sinceNanos) {}

    RoutedReplies(InterestTable table, MemoryCharge charge, LongSupplier nanoTime) {
        this.table = table;
        this.nanoTime = nanoTime;
        remembered.reset(charge);
    }

    void accept(Subject prefix) {
        ownPrefix = prefix;
        table.announceToMesh(RoutedReplyPrefix.patternOfServer(prefix), null, () -> 1);
    }

    boolean hasOwnPrefix() {
        return ownPrefix != null;
    }

    /** The request as another cluster gets it. */
    Message forOtherCluster(Message request, IngressOrigin origin) {
        Subject prefix = ownPrefix;
        Subject reply = request.reply();
        return prefix == null || reply == null || RoutedReplyPrefix.isIn(reply) || !mayBeUnknown(reply, origin)
                ? request
                : request.withSubjects(request.subject(), RoutedReplyPrefix.add(prefix, reply));
    }

    /** Other clusters learn of a new subscription late, and never of a subscription behind a hub. */
    private boolean mayBeUnknown(Subject reply, IngressOrigin origin) {
        long now = nanoTime.getAsLong();
        SubscriberSet interests = table.trie().match(reply);
        for (LocalInterest[] chunk : interests.plain().chunks()) {
            for (LocalInterest local : chunk) {
                if (now - local.sinceNanos() < WINDOW_NANOS) {
                    return true;
                }
            }
        }
        for (LinkInterest linked : interests.links().plain()) {
            if ((linked.origin().hop() == HopKind.LEAF && now - linked.sinceNanos() < WINDOW_NANOS)
                    || (origin.hop() == HopKind.HUB && linked.origin().link() == origin.link())) {
                return true;
            }
        }
        return false;
    }

    /**
     * The request as the subscribers of this node get it. The prefix of a leaf node is not remembered: a leaf node has only the rights of a
     * user, and must not divert the messages of other users.
     */
    Message forSubscribers(Message request, Subject routed, IngressOrigin origin) {
        Subject reply = RoutedReplyPrefix.strip(routed);
        if (!origin.isFromLeaf()) {
            remember(reply, routed);
        }
        return request.withSubjects(request.subject(), reply);
    }

    private synchronized void remember(Subject reply, Subject routed) {
        latestNanos = nanoTime.getAsLong();
        remembered.putReportingEviction(reply, new Remembered(routed, latestNanos));
        isRemembering = true;
    }

    /** Whether {@link #tryAnswer} can succeed. Takes no lock. */
    boolean isRemembering() {
        return isRemembering;
    }

    /** Sends a message of this node towards the requester, if it answers a recent request with a prefix. */
    boolean tryAnswer(Message answer) {
        Subject routed = recall(answer.subject());
        if (routed == null || table.trie().exactly(answer.subject()).hasClients()) {
            return false; // an inbox with a subscriber in this cluster is not the inbox of a remote requester
        }
        return tryForward(answer.withSubjects(routed, answer.reply()), IngressOrigin.LOCAL);
    }

    private synchronized @Nullable Subject recall(Subject reply) {
        Remembered known = remembered.get(reply);
        return known == null || nanoTime.getAsLong() - known.sinceNanos >= WINDOW_NANOS ? null : known.routed;
    }

    synchronized void removeExpired() {
        if (!isRemembering) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (now - latestNanos >= WINDOW_NANOS) {
            remembered.clear();
            isRemembering = false;
        } else {
            remembered.removeOldestWhile(entry -> now - entry.sinceNanos >= WINDOW_NANOS);
        }
    }

    /**
     * Passes on a routed reply that a link or another node has sent.
     *
     * @return the reply without its prefix if this node must publish it; otherwise null
     */
    @Nullable
    Message receive(Message routed, IngressOrigin origin) {
        Subject subject = routed.subject();
        Subject prefix = ownPrefix;
        boolean isForThisNode = prefix != null && subject.startsWith(prefix);
        if (!isForThisNode && tryForward(routed, origin)) {
            return null;
        }
        return isForThisCluster(subject) || origin.hop() == HopKind.LEAF
                ? routed.withSubjects(RoutedReplyPrefix.strip(subject), routed.reply())
                : null;
    }

    private boolean isForThisCluster(Subject routed) {
        Subject prefix = ownPrefix;
        return prefix != null && RoutedReplyPrefix.isSameCluster(prefix, routed);
    }

    /** Sends a routed reply to the cluster that it names, if this node has a gateway connection to that cluster, and may use it. */
    boolean tryForwardToGateway(Message routed, IngressOrigin origin, Predicate<IngressOrigin> isAllowed) {
        for (LinkInterest each : table.trie()
                .at(RoutedReplyPrefix.patternOfCluster(routed.subject()))
                .links()
                .plain()) {
            if (each.origin().hop() == HopKind.SUPER_CLUSTER
                    && isAllowed.test(each.origin())
                    && each.next().accepts(routed)) {
                each.next().forward(routed, List.of(), origin);
                return true;
            }
        }
        return false;
    }

    private boolean tryForward(Message routed, IngressOrigin origin) {
        if (ForwardingTable.row(origin.hop()).contains(HopKind.SUPER_CLUSTER)
                && tryForwardToGateway(routed, origin, gateway -> true)) {
            return true; // a hub may announce the same prefix
        }
        NextHop next = isForThisCluster(routed.subject()) ? server(routed, origin) : cluster(routed, origin);
        if (next != null) {
            next.forward(routed, List.of(), origin);
        }
        return next != null;
    }

    private @Nullable NextHop server(Message routed, IngressOrigin origin) {
        SubscriberSet interests = table.trie().at(RoutedReplyPrefix.patternOfServer(routed.subject()));
        return interests.peers().length > 0 && ForwardingTable.allows(origin, IngressOrigin.MESH)
                ? interests.peers()[0]
                : link(interests, routed, origin);
    }

    private @Nullable NextHop cluster(Message routed, IngressOrigin origin) {
        InterestTrie trie = table.trie();
        NextHop named = link(trie.at(RoutedReplyPrefix.patternOfCluster(routed.subject())), routed, origin);
        return named == null ? link(trie.at(RoutedReplyPrefix.ANY), routed, origin) : named;
    }

    private static @Nullable NextHop link(SubscriberSet interests, Message routed, IngressOrigin origin) {
        for (LinkInterest each : interests.links().plain()) {
            if (!each.origin().isFromLeaf()
                    && ForwardingTable.allows(origin, each.origin())
                    && each.next().accepts(routed)) {
                return each.next();
            }
        }
        return null;
    }
}
