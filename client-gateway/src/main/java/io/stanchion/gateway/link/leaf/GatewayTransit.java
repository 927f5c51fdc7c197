package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.AccountLink;
import io.stanchion.gateway.core.router.HubTransit;
import io.stanchion.gateway.core.router.LoopMarker;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.limit.RateLimitedLogger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/**
 * Lets messages pass between one hub and the gateways. It leaves out each cluster that also reaches that hub: the messages would circulate.
 * Markers, which this cluster announces on its gateways, reveal these clusters. Owned by the link's event loop.
 */
final class GatewayTransit {
    private static final RateLimitedLogger warnings =
            new RateLimitedLogger(LoggerFactory.getLogger(GatewayTransit.class)::warn);

    private final Link link;
    private final AccountLink hub;
    private final Router router;
    private final boolean limitsImports;
    private final UUID id = UUID.randomUUID();

    /** One marker for each other cluster. That cluster passes it to its hubs, so in a cycle our hub announces it to us. */
    private final Map<String, SubscriptionHandle> linkMarkers = new HashMap<>();

    /** Equal for all links to this server and account. It is needed because a nats-server passes no markers between isolated spokes. */
    private final Subject serverMarker;

    /** The same for all servers of the hub, and for any other hub with its name. */
    private final Subject nameMarker;

    private final List<SubscriptionHandle> subscriptions;
    private final ListenerRegistration observer;
    private final AtomicBoolean isUpdateDue = new AtomicBoolean();

    /** The clusters that also reach this hub, or a hub with its name. */
    private Set<String> suspected = Set.of();

    /** Empty unless this link announces {@link LoopMarker#IN_CYCLE}. */
    private final List<SubscriptionHandle> cycleSubscriptions = new ArrayList<>();

    /** @param hubCluster empty if the other markers reveal each cycle through this hub */
    GatewayTransit(Link link, AccountLink hub, LeafRules rules, String hubCluster, String hubAccount) {
        this.link = link;
        this.hub = hub;
        this.router = hub.account().router();
        this.limitsImports = rules instanceof DialledLeafRules dialled && dialled.limitsImports();
        String user = rules.login().user(); // of a hub that dials, because any user can claim the name of a hub
        String account = LinkIdentity.printable(hubAccount);
        this.serverMarker = markerOf("server", user, link.identity().serverId(), account);
        this.nameMarker = hubCluster.isEmpty() ? serverMarker : markerOf("cluster", user, hubCluster, account);
        this.subscriptions =
                List.of(subscribe(serverMarker, SubscriptionScope.NODE), subscribe(nameMarker, SubscriptionScope.NODE));
        this.observer = router.observe(this::onInterestChanged);
    }

    private static Subject markerOf(String... names) {
        return LoopMarker.ofHub(UUID.nameUUIDFromBytes(String.join("\n", names).getBytes(StandardCharsets.UTF_8)));
    }

    void start() {
        update();
    }

    /** Any thread. */
    boolean isOwnMarker(Subject pattern) {
        return LoopMarker.isOfTransit(pattern) && pattern.toString().endsWith(id.toString());
    }

    /** Any thread. */
    private void onInterestChanged(Subject pattern) {
        boolean isRelevant = isOwnMarker(pattern)
                || pattern.equals(serverMarker)
                || pattern.equals(nameMarker)
                || pattern.equals(LoopMarker.IN_CYCLE)
                || pattern.equals(LoopMarker.LIMITED_IN_CYCLE)
                || RoutedReplyPrefix.isReserved(pattern);
        if (isRelevant && !isUpdateDue.getAndSet(true)) {
            link.execute(this::update);
        }
    }

    private void update() {
        isUpdateDue.set(false);
        Set<String> clusters = router.otherClusters();
        announceLinkMarkers(clusters);
        Set<String> linked = new HashSet<>(router.clustersAnnouncing(serverMarker));
        clusters.stream()
                .filter(cluster -> hub.hasAnnounced(LoopMarker.ofTransit(cluster, id)))
                .forEach(linked::add);
        // A name proves nothing, so it stops only messages to the hub. The other cluster does the same.
        Set<String> found = new TreeSet<>(router.clustersAnnouncing(nameMarker));
        found.addAll(linked);
        if (!suspected.containsAll(found)) {
            warnings.write(
                    "{} - the clusters {} behind gateways also reach this hub, or a hub with the same name, so messages can arrive twice, and"
                            + " this node passes none of theirs to the hub; link only one cluster to the hub, and give different hubs different names",
                    link,
                    found);
        }
        suspected = found;
        linked.removeAll(router.clustersAnnouncing(LoopMarker.LIMITED_IN_CYCLE));
        hub.setTransit(found.isEmpty() ? HubTransit.ALL : new HubTransit(linked, excludedSenders(clusters)));
        announceCycle(!found.isEmpty() && link.isDialled());
    }

    /**
     * A message could also circulate through two hubs with two spokes each, so a hub in a cycle gets no messages from a cluster in another
     * cycle. A hub that dials could feign that cycle. So its link announces none, and gets no messages from any cluster instead.
     */
    private Set<String> excludedSenders(Set<String> clusters) {
        Set<String> senders = new HashSet<>(suspected);
        senders.addAll(link.isDialled() ? router.clustersAnnouncing(LoopMarker.IN_CYCLE) : clusters);
        return senders;
    }

    /** The link announces them too, because a Stanchion hub returns only the markers that a spoke knows. */
    private void announceLinkMarkers(Set<String> clusters) {
        for (String cluster : List.copyOf(linkMarkers.keySet())) {
            if (!clusters.contains(cluster)) {
                linkMarkers.remove(cluster).close();
                link.sendInterest(new InterestLine(null, null, LoopMarker.ofTransit(cluster, id), null, 0));
            }
        }
        for (String cluster : clusters) {
            if (!linkMarkers.containsKey(cluster)) {
                Subject marker = LoopMarker.ofTransit(cluster, id);
                link.sendInterest(new InterestLine(null, null, marker, null, 1));
                linkMarkers.put(cluster, subscribe(marker, SubscriptionScope.CLUSTER));
            }
        }
    }

    private void announceCycle(boolean isOn) {
        if (!isOn) {
            cycleSubscriptions.forEach(SubscriptionHandle::close);
            cycleSubscriptions.clear();
        } else if (cycleSubscriptions.isEmpty()) {
            cycleSubscriptions.add(subscribe(LoopMarker.IN_CYCLE, SubscriptionScope.NODE));
            if (limitsImports) {
                cycleSubscriptions.add(subscribe(LoopMarker.LIMITED_IN_CYCLE, SubscriptionScope.NODE));
            }
        }
    }

    private SubscriptionHandle subscribe(Subject marker, SubscriptionScope scope) {
        return router.subscribe(marker, null, scope, message -> false);
    }

    void close() {
        observer.close();
        subscriptions.forEach(SubscriptionHandle::close);
        linkMarkers.values().forEach(SubscriptionHandle::close);
        announceCycle(false);
    }
}
