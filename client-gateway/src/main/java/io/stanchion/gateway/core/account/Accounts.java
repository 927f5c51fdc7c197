package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.trace.TracingServer;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The accounts that this node knows. An account is created on first use: by the configuration, by a client that logs in, or by another node
 * that has subscribers in it. Thread-safe.
 */
public final class Accounts {
    private final ConcurrentNavigableMap<String, Account> byName = new ConcurrentSkipListMap<>();
    private final Lock adding = new ReentrantLock();

    /** Guarded by the lock. */
    private final List<Consumer<Account>> listeners = new ArrayList<>();

    /** The latest term of each Raft group, by group number. Guarded by the lock. */
    private final Map<Integer, Term> terms = new HashMap<>();

    private final AtomicLong peerInterestBytes = new AtomicLong();
    private final ClientMemoryQuota evictableMemory;
    private final ClientMemoryQuota subscriptionMemory;
    private final MemoryPlan memoryPlan;
    private final TracingServer tracing = new TracingServer();
    private final Account global;
    private final Account system;
    private volatile String clusterName = "";

    /** For a server that has the JVM to itself. */
    public Accounts() {
        this(Account.SYSTEM, MemoryPlan.ofWholeHeap());
    }

    /** @param system the name of the system account */
    public Accounts(String system, MemoryPlan memoryPlan) {
        this.memoryPlan = memoryPlan;
        this.evictableMemory = ClientMemoryQuota.forEvictableEntries(memoryPlan);
        this.subscriptionMemory = ClientMemoryQuota.forConnectionsAndSubscriptions(memoryPlan, peerInterestBytes::get);
        this.global = named(Account.GLOBAL);
        this.system = named(system);
    }

    /** The memory of the node, which all accounts share. */
    public MemoryPlan memoryPlan() {
        return memoryPlan;
    }

    public ClientMemoryQuota subscriptionMemory() {
        return subscriptionMemory;
    }

    public LimitCounters limitCounters() {
        return memoryPlan.limitCounters();
    }

    /** Selects the destinations of mappings. To be called before any account has mappings. */
    public void setClusterName(String name) {
        clusterName = name;
    }

    String clusterName() {
        return clusterName;
    }

    public TracingServer tracing() {
        return tracing;
    }

    /** The default account, for users without an explicit account. */
    public Account global() {
        return global;
    }

    /** The system account. */
    public Account system() {
        return system;
    }

    /** Returns the account with this name. If there is none, it is created. */
    public Account named(String name) {
        Account known = byName.get(name);
        return known == null ? add(name) : known;
    }

    private Account add(String name) {
        adding.lock();
        try {
            Account known = byName.get(name);
            if (known != null) {
                return known;
            }
            Account added = new Account(
                    name, peerInterestBytes::addAndGet, evictableMemory, subscriptionMemory, tracing, memoryPlan);
            terms.values().forEach(added.router()::onNewTerm);
            listeners.forEach(listener -> listener.accept(added));
            byName.put(name, added);
            return added;
        } finally {
            adding.unlock();
        }
    }

    /**
     * Applies new rules to an account.
     *
     * @return whether the stream imports have changed, so that the account's clients must resubscribe to them
     */
    public boolean change(String name, AccountLimitsAndImports rules) {
        adding.lock();
        try {
            return named(name).change(rules, this);
        } finally {
            adding.unlock();
        }
    }

    /** Releases the memory of requests to imported services that were not answered in time, and of routed replies. To be called periodically. */
    public void removeExpiredReplyPaths() {
        adding.lock();
        try {
            byName.values().forEach(Account::removeExpiredReplyPaths);
        } finally {
            adding.unlock();
        }
    }

    /** Lets streams subscribe to the imports for which they had no memory. To be called periodically. */
    public void retryImports() {
        byName.values().forEach(account -> account.subscriptions().retryImports());
    }

    /** Called for a new leader. From now on, all current and future accounts drop deliveries of earlier terms. */
    public void onNewTerm(Term term) {
        adding.lock();
        try {
            terms.merge(term.group(), term, (known, reported) -> reported.number() > known.number() ? reported : known);
            byName.values().forEach(account -> account.router().onNewTerm(term));
        } finally {
            adding.unlock();
        }
    }

    /** The {@link io.stanchion.gateway.core.router.SubscriptionHeapCost} of all subscriptions of other nodes and of their leaf nodes, in all accounts. */
    public long peerInterestBytes() {
        return peerInterestBytes.get();
    }

    public boolean contains(String name) {
        return byName.containsKey(name);
    }

    /** All accounts, sorted by name. */
    public Collection<Account> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /**
     * Calls the listener for all existing accounts before this method returns, and then for each new account before it can be used. The
     * listener must not block, and must not look up accounts.
     *
     * @return removes the listener
     */
    public ListenerRegistration listen(Consumer<Account> listener) {
        adding.lock();
        try {
            byName.values().forEach(listener);
            listeners.add(listener);
        } finally {
            adding.unlock();
        }
        return () -> remove(listener);
    }

    private void remove(Consumer<Account> listener) {
        adding.lock();
        try {
            listeners.remove(listener);
        } finally {
            adding.unlock();
        }
    }
}
