package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.SubscriberSet.Members;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The interest that a router knows, and the announcements that follow from it. Thread-safe. Publishers read the trie without a lock.
 * Changes take the lock, so that every listener learns them in the order in which they were made. Listeners only enqueue.
 */
final class InterestTable {
    private static final Subject ALL = Subject.of(">");

    private final Lock lock = new ReentrantLock();
    private final LongConsumer onPeerBytes;

    /** Guarded by the lock, like the next three fields. */
    private final InterestPropagator mesh = new InterestPropagator();

    private final List<LinkInterestView> views = new ArrayList<>();
    private final List<Consumer<Subject>> observers = new ArrayList<>();

    /** The {@link SubscriptionHeapCost} of the interest of each peer. */
    private final Map<Peer, Long> peerBytes = new HashMap<>();

    private volatile InterestTrie trie = InterestTrie.EMPTY;

    /** @param onPeerBytes called with the change in the memory that the interest of peers uses */
    InterestTable(LongConsumer onPeerBytes) {
        this.onPeerBytes = onPeerBytes;
    }

    InterestTrie trie() {
        return trie;
    }

    void add(LocalInterest local) {
        locked(() -> {
            change(local.pattern(), local.queueGroup(), interests -> interests.withLocal(local));
            mesh.onSubscribed(local);
        });
    }

    void remove(LocalInterest local) {
        locked(() -> {
            change(local.pattern(), local.queueGroup(), interests -> interests.withoutLocal(local));
            mesh.onClosed(local);
        });
    }

    /** Sets what a peer has announced for its clients. */
    void set(Subject pattern, RemoteInterest changed) {
        locked(() -> {
            boolean wasKnown = trie.at(pattern).find(changed) != null;
            change(pattern, changed.queueGroup(), interests -> interests.withRemote(changed));
            if (wasKnown != changed.count() > 0) {
                long bytes = SubscriptionHeapCost.remote(pattern, changed.queueGroup(), changed.login());
                charge(changed.peer(), wasKnown ? -bytes : bytes);
            }
        });
    }

    /** Sets what a link of this node or of a peer has announced. A link of this node accounts for its own memory. */
    void set(Subject pattern, LinkInterest changed) {
        Subject group = changed.queueGroup();
        locked(() -> {
            boolean wasKnown = trie.at(pattern).links().find(changed) != null;
            change(pattern, group, interests -> interests.withLink(changed));
            if (ForwardingTable.allows(IngressOrigin.MESH, changed.origin())) {
                mesh.set(pattern, group, changed.login(), changed.origin(), changed.weight());
            }
            if (changed.next() instanceof Peer peer && wasKnown != changed.weight() > 0) {
                long bytes = SubscriptionHeapCost.link(
                        pattern, group, changed.origin().spokeCluster(), changed.login());
                charge(peer, wasKnown ? -bytes : bytes);
            }
        });
    }

    /** Forgets all interest of a peer, and of its links. */
    void remove(Peer peer) {
        locked(() -> {
            InterestTrie before = trie;
            trie = before.withoutPeer(peer);
            if (trie.generation() != before.generation()) {
                observers.forEach(observer -> observer.accept(ALL));
            }
            if (!views.isEmpty() && trie.generation() != before.generation()) {
                before.forEach(this::announceRemoved);
            }
            Long bytes = peerBytes.remove(peer);
            if (bytes != null) {
                onPeerBytes.accept(-bytes);
            }
        });
    }

    /**
     * Announces interest that has no subscription, to the other nodes.
     *
     * @param count evaluated while no other change is announced, so that the last caller announces the latest state
     */
    void announceToMesh(Subject pattern, @Nullable Subject queueGroup, IntSupplier count) {
        locked(() -> mesh.set(pattern, queueGroup, Login.ANONYMOUS, IngressOrigin.LOCAL, count.getAsInt()));
    }

    /** Announces the interest of a link to a hub, to the borrower that the origin names. */
    void announceToBorrower(
            Subject pattern, @Nullable Subject queueGroup, Login login, IngressOrigin origin, int weight) {
        locked(() -> mesh.set(pattern, queueGroup, login, origin, weight));
    }

    void reportAllChanged() {
        locked(() -> observers.forEach(observer -> observer.accept(ALL)));
    }

    ListenerRegistration observe(Consumer<Subject> observer) {
        locked(() -> observers.add(observer));
        return () -> locked(() -> observers.remove(observer));
    }

    AutoCloseable listen(InterestListener listener) {
        locked(() -> mesh.add(listener));
        return () -> locked(() -> mesh.remove(listener));
    }

    /**
     * Replaces the view of a link, and announces the difference.
     *
     * @param before null if the link has announced nothing yet
     */
    void replace(@Nullable LinkInterestView before, LinkInterestView after) {
        locked(() -> {
            views.remove(before);
            views.add(after);
            trie.forEach((pattern, interests) -> {
                after.onReplaced(before, pattern, null, interests.members(null));
                interests
                        .membersOfGroups()
                        .forEach((name, members) -> after.onReplaced(before, pattern, name, members));
            });
            Set<Subject> sources = new HashSet<>(after.mappingSources());
            if (before != null) {
                sources.addAll(before.mappingSources());
            }
            sources.stream()
                    .filter(source -> trie.at(source).isEmpty())
                    .forEach(source -> after.onReplaced(before, source, null, Members.NONE));
        });
    }

    /** Ends the announcements on a link. */
    void remove(LinkInterestView view) {
        locked(() -> views.remove(view));
    }

    private void change(Subject pattern, @Nullable Subject queueGroup, UnaryOperator<SubscriberSet> change) {
        InterestTrie old = trie;
        trie = old.with(pattern, change);
        observers.forEach(observer -> observer.accept(pattern));
        if (!views.isEmpty()) {
            announce(
                    pattern,
                    queueGroup,
                    old.at(pattern).members(queueGroup),
                    trie.at(pattern).members(queueGroup));
        }
    }

    /** Announces the end of subscriptions to one pattern. */
    private void announceRemoved(Subject pattern, SubscriberSet before) {
        SubscriberSet after = trie.at(pattern);
        if (after != before) {
            announce(pattern, null, before.members(null), after.members(null));
            Map<Subject, Members> remaining = after.membersOfGroups();
            before.membersOfGroups()
                    .forEach((name, members) ->
                            announce(pattern, name, members, remaining.getOrDefault(name, Members.NONE)));
        }
    }

    private void announce(Subject pattern, @Nullable Subject queueGroup, Members before, Members after) {
        views.forEach(view -> view.onChanged(pattern, queueGroup, before, after));
    }

    private void charge(Peer peer, long bytes) {
        peerBytes.merge(peer, bytes, Long::sum);
        onPeerBytes.accept(bytes);
    }

    private void locked(Runnable step) {
        lock.lock();
        try {
            step.run();
        } finally {
            lock.unlock();
        }
    }
}
