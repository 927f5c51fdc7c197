package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.limit.Limit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other clusters that this node dials. It learns of them from the configuration, from their inbound links, from the gossip of third
 * clusters, and from the other nodes of its own cluster. Owned by {@link LinkContext#control}: the methods that others call queue a task there.
 */
final class RemoteClusters {
    private static final Logger log = LoggerFactory.getLogger(RemoteClusters.class);

    /** Limits the clusters that other servers can make this node dial. With the limits of {@link ClusterInfo}, they take less than 2 MB. */
    static final int DISCOVERED_MAX = 128;

    private final LinkContext context;
    private final LocalCluster local;

    /** Concurrent for {@link #status}. */
    private final Map<String, RemoteCluster> byName = new ConcurrentSkipListMap<>();

    private boolean isClosed;

    RemoteClusters(LinkContext context, LocalCluster local) {
        this.context = context;
        this.local = local;
    }

    /** Dials the clusters of the current configuration, and ends the links that it no longer allows. */
    void onConfigured() {
        execute(() -> {
            inbound().forEach(InboundLink::refresh);
            for (RemoteCluster cluster : byName.values()) {
                if (local.config().admits(cluster.name())) {
                    cluster.onReconfigured();
                } else {
                    cluster.stopDialling();
                    forget(cluster);
                }
            }
            local.config().remoteNames().forEach(this::tryAdd);
            readFacts();
            writeFacts();
        });
    }

    void onOwnAddressesChanged() {
        execute(() -> inbound().forEach(InboundLink::refresh));
    }

    void onFactsChanged() {
        execute(this::readFacts);
    }

    void onLinked(InboundLink link) {
        execute(() -> {
            link.refresh(); // for a change during the handshake
            RemoteCluster cluster = tryAdd(link.peer().name());
            if (cluster == null) {
                link.link.execute(
                        () -> link.reject("this node has discovered " + DISCOVERED_MAX + " clusters already"));
                return;
            }
            cluster.add(link);
            byName.values().forEach(third -> gossip(third.known(), link));
            writeFacts();
        });
    }

    /** Two clusters that have dialled different nodes at the same time would not learn of each other without this gossip. */
    void onLinked(OutboundLink link) {
        execute(() -> {
            RemoteCluster cluster = byName.get(link.peer().name());
            if (cluster != null) {
                cluster.setOutbound(link);
                ClusterInfo known = cluster.known();
                inbound().forEach(other -> gossip(known, other));
                writeFacts();
            }
        });
    }

    private void gossip(ClusterInfo third, InboundLink receiver) {
        if (!third.addresses().isEmpty() && !third.name().equals(receiver.peer().name())) {
            receiver.link.sendInfo(third.toGossip(context.serverId()));
        }
    }

    void onGossip(OutboundLink source, ClusterInfo third) {
        executeFor(source, () -> {
            RemoteCluster cluster = third.hasValidName() && !third.addresses().isEmpty() ? tryAdd(third.name()) : null;
            if (cluster != null) {
                cluster.onGossip(third.addresses());
            }
        });
    }

    void onAddressesChanged(OutboundLink link) {
        executeFor(link, () -> {
            RemoteCluster cluster = byName.get(link.peer().name());
            if (cluster != null) {
                cluster.onAddressesChanged(link);
                writeFacts();
            }
        });
    }

    void onClosed(ClusterLink link) {
        execute(() -> {
            RemoteCluster cluster = byName.get(link.peer().name());
            if (cluster != null) {
                cluster.remove(link);
                writeFacts();
            }
        });
    }

    void forget(RemoteCluster cluster) {
        assert context.inControlLoop();
        byName.remove(cluster.name());
    }

    /** Returns the cluster, which is dialled if it is new; null if it is not allowed. */
    private @Nullable RemoteCluster tryAdd(String name) {
        RemoteCluster cluster = byName.get(name);
        if (cluster == null && local.config().admits(name) && (local.config().isConfigured(name) || checkLimit())) {
            if (!local.config().isConfigured(name)) {
                log.info("discovered gateway \"{}\"", name);
            }
            cluster = new RemoteCluster(name, context, local, this);
            byName.put(name, cluster);
        }
        return cluster;
    }

    private boolean checkLimit() {
        boolean hasRoom =
                byName.size() < DISCOVERED_MAX + local.config().remoteNames().size();
        if (!hasRoom) {
            context.gateway()
                    .limitCounters()
                    .record(
                            Limit.DISCOVERED_SERVERS,
                            "ignoring further clusters, because {} are discovered; list them in gateway.gateways",
                            DISCOVERED_MAX);
        }
        return hasRoom;
    }

    private void readFacts() {
        Map<String, List<String>> told =
                ClusterInfo.fromFacts(context.facts().ofOthers(NodeMetadata.Topic.REMOTE_CLUSTER));
        told.keySet().forEach(this::tryAdd);
        byName.forEach((name, cluster) -> cluster.setAddressesOfOtherNodes(told.getOrDefault(name, List.of())));
    }

    private void writeFacts() {
        List<String> facts = byName.values().stream()
                .flatMap(cluster -> cluster.linked().toFacts())
                .toList();
        context.facts().set(NodeMetadata.Topic.REMOTE_CLUSTER, facts);
    }

    private Stream<InboundLink> inbound() {
        return byName.values().stream().flatMap(RemoteCluster::inbound);
    }

    /** Of the configured clusters. */
    List<LinkServiceStatus.Remote> status() {
        return byName.values().stream()
                .filter(cluster -> local.config().isConfigured(cluster.name()))
                .map(RemoteCluster::status)
                .toList();
    }

    void close() {
        execute(() -> {
            isClosed = true;
            byName.values().forEach(RemoteCluster::stopDialling);
            context.facts().set(NodeMetadata.Topic.REMOTE_CLUSTER, List.of());
        });
    }

    /** The link is not read meanwhile, so a flood of INFO cannot fill the queue of the control loop. */
    private void executeFor(OutboundLink source, Runnable task) {
        source.link.pauseReading();
        execute(() -> {
            source.link.resumeReading();
            task.run();
        });
    }

    private void execute(Runnable task) {
        context.execute(() -> {
            if (!isClosed) {
                task.run();
            }
        });
    }
}
