package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.service.StreamAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** MQTT on one node, for all accounts. Thread-safe. */
public final class MqttService {
    private static final long SCAN_MILLIS = 10_000;
    private static final int REPLICAS_MAX = 3;

    private final Cluster cluster;
    private final Timers timers;
    private final StorageReserve reserve;
    private final Map<String, CompletableFuture<?>> prepared = new ConcurrentHashMap<>();
    private final Map<String, SessionReaper> reapers = new ConcurrentHashMap<>();
    private final AtomicInteger releasing = new AtomicInteger();

    /** Guarded by this object. */
    private final Map<LinkedSubjects, SubscriptionHandle> linkInterests = new HashMap<>();

    private record LinkedSubjects(String account, Subject prefix) {}

    /** What MQTT needs to know of the cluster. Called on any thread; must not block. */
    public interface Cluster {
        /** The same on all nodes, and different from that of linked clusters. */
        String name();

        int nodeCount();

        boolean isLeader();

        /** Null unless the account has JetStream. */
        @Nullable
        StreamAccess streamsOf(String account);
    }

    public MqttService(Cluster cluster, Timers timers) {
        this.cluster = cluster;
        this.timers = timers;
        this.reserve = new StorageReserve(cluster::nodeCount);
    }

    /** Returns null if the account has no JetStream. */
    public @Nullable SessionClaim newClaim(
            String account, MqttTransport client, MqttOptions options, SessionClaim.Request request) {
        StreamAccess streams = cluster.streamsOf(account);
        return streams == null
                ? null
                : new SessionClaim(
                        this, new SessionContext(client, newStore(streams, client.publisher()), options), request);
    }

    MqttStore newStore(StreamAccess streams, PublishingClient client) {
        return new MqttStore(streams, reserve, cluster.name(), client);
    }

    /**
     * Subscribes to the copies of the messages that the account stores. To be called when its JetStream or its streams have changed.
     *
     * @param options null if this node has no port for MQTT
     */
    public synchronized void updateLinkInterest(String account, @Nullable MqttOptions options) {
        StreamAccess streams = cluster.streamsOf(account);
        for (Subject prefix : List.of(MqttLinkSubjects.RETAINED, MqttLinkSubjects.MESSAGES)) {
            LinkedSubjects key = new LinkedSubjects(account, prefix);
            if (streams != null
                    && (streams.hasStream(MqttStore.SESSIONS)
                            || (options != null && prefix.equals(MqttLinkSubjects.RETAINED)))) {
                linkInterests.computeIfAbsent(
                        key,
                        added -> streams.subscriptions()
                                .subscribe(
                                        Subject.of(prefix + ">"),
                                        SubscriptionScope.STREAM,
                                        new IncomingCopies(
                                                this, streams, options == null ? MqttOptions.DEFAULTS : options)));
            } else if (linkInterests.containsKey(key)) {
                linkInterests.remove(key).close();
            }
        }
    }

    /** Creates the streams for the first client of an account on this node. */
    CompletableFuture<?> prepare(MqttStore store, MqttOptions options) {
        return prepared.computeIfAbsent(
                store.account(),
                account -> store.createStreams(
                        options.streamReplicas() > 0
                                ? options.streamReplicas()
                                : Math.min(REPLICAS_MAX, cluster.nodeCount())));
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

    /** Scans the sessions of an account periodically, while this node leads. Has no effect if it does so already, or if there are none. */
    public void watch(String account) {
        StreamAccess streams = reapers.containsKey(account) ? null : watchable(account);
        if (streams != null) {
            SessionReaper reaper = new SessionReaper(newStore(streams, PublishingClient.remote("")), timers);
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
