package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.service.StreamAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** MQTT on one node, for all accounts. Thread-safe. */
public final class MqttService {
    private static final long SCAN_MILLIS = 10_000;
    private static final int REPLICAS_MAX = 3;

    private final Cluster cluster;
    private final Accounts accounts;
    private final Timers timers;
    private final StorageReserve reserve;
    private final Map<String, CompletableFuture<?>> prepared = new ConcurrentHashMap<>();
    private final Map<String, SessionReaper> reapers = new ConcurrentHashMap<>();
    private final Map<AccountDomain, StoreClient> storeClients = new ConcurrentHashMap<>();
    private final AtomicInteger releasing = new AtomicInteger();

    // Guarded by this object
    private final Map<LinkedSubjects, SubscriptionHandle> linkInterests = new HashMap<>();
    private final Map<String, StoreServer> storeServers = new HashMap<>();

    private record LinkedSubjects(String account, Subject prefix) {}

    private record AccountDomain(String account, String domain) {}

    /** What MQTT needs to know of the cluster. Called on any thread; must not block. */
    public interface Cluster {
        /** The same on all nodes, and different from that of linked clusters. */
        String name();

        int nodeCount();

        boolean isLeader();

        /** Whether the configuration gives the account JetStream in this cluster. */
        boolean isEnabledIn(String account);

        /** Null unless JetStream is served in the account. */
        @Nullable
        StreamAccess streamsOf(String account);
    }

    private record NoJetStream(String name, int nodeCount, boolean isLeader) implements Cluster {
        @Override
        public boolean isEnabledIn(String account) {
            return false;
        }

        @Override
        public @Nullable StreamAccess streamsOf(String account) {
            return null;
        }
    }

    public MqttService(Cluster cluster, Accounts accounts, Timers timers) {
        this.cluster = cluster;
        this.accounts = accounts;
        this.timers = timers;
        this.reserve = new StorageReserve(cluster::nodeCount);
    }

    /** For a node whose MQTT clients can have their sessions only in another domain. */
    public static MqttService withoutJetStream(Accounts accounts, Timers timers) {
        return new MqttService(new NoJetStream("", 1, false), accounts, timers);
    }

    /** Returns null if the account has no JetStream, and no other domain stores its sessions. */
    public @Nullable SessionClaim newClaim(
            String account, MqttTransport client, MqttOptions options, SessionClaim.Request request) {
        MqttStore store = newStore(accounts.named(account), client, options);
        return store == null ? null : new SessionClaim(this, new SessionContext(client, store, options), request);
    }

    private @Nullable MqttStore newStore(Account account, MqttTransport client, MqttOptions options) {
        String domain = foreignDomainOf(account, options);
        if (domain == null) {
            StreamAccess streams = cluster.streamsOf(account.name());
            return streams == null ? null : new LocalStore(this, streams, client.publisher());
        }
        StoreClient tunnel = storeClients.computeIfAbsent(
                new AccountDomain(account.name(), domain),
                first -> StoreClient.start(
                        account.name(),
                        domain,
                        account.router(),
                        this::scheduleUnlessStopped,
                        accounts.subscriptionMemory()));
        return new RemoteStore(account.name(), account.router(), tunnel, client);
    }

    /** As in nats-server, the default domain of an account comes before {@code js_domain}. Null for this cluster; empty for a hub without a domain. */
    private @Nullable String foreignDomainOf(Account account, MqttOptions options) {
        String ofAccount = cluster.isEnabledIn(account.name()) ? null : account.defaultJetStreamDomain();
        boolean hasOwn = ofAccount != null && !ofAccount.isEmpty();
        return hasOwn || options.foreignDomain().isEmpty() ? ofAccount : options.foreignDomain();
    }

    String clusterName() {
        return cluster.name();
    }

    StorageReserve reserve() {
        return reserve;
    }

    /** Tunnels are not closed when the node stops. They end with their ticks. */
    Timers.Timer scheduleUnlessStopped(long delayMillis, Runnable task) {
        try {
            return timers.schedule(delayMillis, task);
        } catch (RejectedExecutionException e) {
            return () -> {};
        }
    }

    /** For the tunnel of a link, in the memory for subscriptions and links. */
    MemoryCharge newCharge(String account, PublishingClient user) {
        return new MemoryCharge(
                accounts.subscriptionMemory(), ClientMemoryQuota.Owner.of(account, user.user(), user.source()));
    }

    /**
     * Subscribes to the copies of the messages that the account stores, and to tunnels. To be called when its JetStream or its streams have changed.
     *
     * @param options null if this node has no port for MQTT
     */
    public synchronized void updateLinkInterest(String account, @Nullable MqttOptions options) {
        StreamAccess streams = cluster.streamsOf(account);
        for (Subject prefix : List.of(MqttLinkSubjects.RETAINED, MqttLinkSubjects.MESSAGES)) {
            LinkedSubjects key = new LinkedSubjects(account, prefix);
            if (streams != null
                    && (streams.hasStream(MqttStore.SESSIONS)
                            || (options != null
                                    && options.foreignDomain().isEmpty()
                                    && prefix.equals(MqttLinkSubjects.RETAINED)))) {
                linkInterests.computeIfAbsent(
                        key,
                        added -> streams.subscriptions()
                                .subscribe(
                                        Subject.of(prefix + ">"),
                                        SubscriptionScope.STREAM,
                                        new IncomingCopies(
                                                this, streams, options == null ? 0 : options.streamReplicas())));
            } else if (linkInterests.containsKey(key)) {
                linkInterests.remove(key).close();
            }
        }
        if (streams != null) {
            storeServers.computeIfAbsent(account, added -> StoreServer.start(this, streams));
        } else if (storeServers.containsKey(account)) {
            storeServers.remove(account).close();
        }
    }

    /** Creates the streams for the first client of an account on this node. */
    CompletableFuture<?> prepare(LocalStore store, int replicas) {
        return prepared.computeIfAbsent(
                store.account(),
                account -> store.createStreams(replicas > 0 ? replicas : Math.min(REPLICAS_MAX, cluster.nodeCount())));
    }

    void onReleasing() {
        releasing.incrementAndGet();
    }

    /** After a failure the streams are created again, because an operator may have deleted them. */
    void onReleased(MqttStore store, @Nullable Throwable failure) {
        releasing.decrementAndGet();
        if (failure != null) {
            prepared.remove(store.account());
        }
    }

    /** A stream of the account was deleted, or may have been. */
    public void onStreamDeleted(String account) {
        prepared.remove(account);
    }

    /** Whether the sessions of all closed connections are stored. */
    public boolean hasReleasedAll() {
        return releasing.get() == 0;
    }

    /** The size of the requests that wait for another domain. */
    public long unansweredBytes() {
        return storeClients.values().stream()
                .mapToLong(StoreClient::unansweredBytes)
                .sum();
    }

    /** Scans the sessions of an account periodically, while this node leads. Has no effect if it does so already, or if there are none. */
    public void watch(String account) {
        StreamAccess streams = reapers.containsKey(account) ? null : watchable(account);
        if (streams != null) {
            SessionReaper reaper =
                    new SessionReaper(new LocalStore(this, streams, PublishingClient.remote("")), timers);
            if (reapers.putIfAbsent(account, reaper) == null) {
                scan(account, reaper);
            }
        }
    }

    private @Nullable StreamAccess watchable(String account) {
        StreamAccess streams = cluster.isLeader() ? cluster.streamsOf(account) : null;
        return streams != null && streams.hasStream(MqttStore.SESSIONS) ? streams : null;
    }

    private void scan(String account, SessionReaper reaper) {
        if (watchable(account) == null) {
            reapers.remove(account);
        } else {
            var unused = reaper.scan()
                    .whenComplete((done, failure) -> timers.schedule(SCAN_MILLIS, () -> scan(account, reaper)));
        }
    }

    /** The sessions of all accounts, online or not, as of the last scan; 0 unless this node leads. */
    public long sessions() {
        return cluster.isLeader()
                ? reapers.values().stream().mapToLong(SessionReaper::sessions).sum()
                : 0;
    }
}
