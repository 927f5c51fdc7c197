package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import java.lang.ref.WeakReference;

/**
 * A subject, and its subscribers when it was last looked up. Owned by the thread that owns the {@link MatchCache}.
 *
 * <p>The subscribers are weakly referenced. A match may never be used again, and must not keep thousands of closed subscriptions alive.
 */
public final class SubjectMatch {
    private final Router router;
    private final Subject subject;
    private final long fingerprint;
    private WeakReference<SubscriberSet> interests;
    private boolean reachesService;
    private boolean reachesLog;
    private long generation;

    SubjectMatch(Router router, Subject subject, long fingerprint) {
        this.router = router;
        this.subject = subject;
        this.fingerprint = fingerprint;
        match();
    }

    public Subject subject() {
        return subject;
    }

    /** Whether this node's own service will see the message. */
    public boolean reachesService() {
        return reachesService;
    }

    /** Whether the streaming service or a stream will see the message. That takes a search for each service import on the way. */
    public boolean reachesLog() {
        Relay relay = reachesLog ? null : interests().plain().firstRelay();
        Subject next = subject;
        for (int hops = 0; relay != null && hops < Relay.CHAIN_MAX; hops++) {
            next = relay.targetSubject(next);
            LocalInterestList there = relay.target().trie().match(next).plain();
            if (there.hasStream()) {
                return true;
            }
            relay = there.firstRelay();
        }
        return reachesLog;
    }

    SubscriberSet interests() {
        SubscriberSet known = interests.get();
        return known == null ? match() : known;
    }

    long fingerprint() {
        return fingerprint;
    }

    /** Routers are compared by identity, because each has its own subject space. */
    @SuppressWarnings("ReferenceEquality")
    boolean isOf(Router other) {
        return router == other;
    }

    void refresh() {
        if (generation != router.trie().generation()) {
            match();
        }
    }

    private SubscriberSet match() {
        InterestTrie trie = router.trie();
        SubscriberSet found = trie.match(subject);
        interests = new WeakReference<>(found);
        reachesService = found.hasService();
        reachesLog = reachesService || found.plain().hasStream();
        generation = trie.generation();
        return found;
    }
}
