package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.AccountLink;
import io.stanchion.gateway.core.router.LoopMarker;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.limit.RateLimitedLogger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.slf4j.LoggerFactory;

/**
 * Lets messages pass between one hub and the gateways, unless another cluster also reaches that hub: the messages would then circulate. Two
 * markers, which this cluster announces on its gateways, reveal such a cycle. Owned by the link's event loop.
 */
final class GatewayTransit {
    private static final RateLimitedLogger warnings =
            new RateLimitedLogger(LoggerFactory.getLogger(GatewayTransit.class)::warn);

    private final Link link;
    private final AccountLink hub;
    private final Router router;

    /** The other cluster passes this marker to its hubs, so in a cycle our hub announces it to us. */
    private final Subject linkMarker = LoopMarker.ofTransit(UUID.randomUUID());

    /** Equal in all clusters with this hub. It is needed because a nats-server passes no markers between isolated spokes. */
    private final Subject hubMarker;

    private final List<SubscriptionHandle> subscriptions;
    private final ListenerRegistration observer;
    private boolean hasCycle;

    /** @param user the login of a hub that dials, because any user can claim the name of a hub; otherwise empty */
    GatewayTransit(Link link, AccountLink hub, String user, String hubCluster, String hubAccount) {
        this.link = link;
        this.hub = hub;
        this.router = hub.account().router();
        String name = String.join("\n", user, hubCluster, LinkIdentity.printable(hubAccount));
        this.hubMarker = LoopMarker.ofHub(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
        this.subscriptions = List.of(
                router.subscribe(linkMarker, null, SubscriptionScope.CLUSTER, message -> false),
                router.subscribe(hubMarker, null, SubscriptionScope.NODE, message -> false));
        this.observer = router.observe(this::onInterestChanged);
        update();
    }

    /** The link must announce it too, because a Stanchion hub returns only the markers that a spoke knows. */
    Subject linkMarker() {
        return linkMarker;
    }

    /** Any thread. */
    private void onInterestChanged(Subject pattern) {
        if (pattern.equals(linkMarker) || pattern.equals(hubMarker)) {
            link.execute(this::update);
        }
    }

    private void update() {
        boolean hadCycle = hasCycle;
        hasCycle = hub.hasAnnounced(linkMarker) || router.isAnnouncedByOtherCluster(hubMarker);
        hub.setTransit(!hasCycle);
        if (hasCycle && !hadCycle) {
            warnings.write(
                    "{} - a cluster behind a gateway also reaches this hub, or a hub with the same name, so this node passes no messages between"
                            + " the hub and the gateways; link only one cluster to the hub, and give different hubs different names",
                    link);
        }
    }

    void close() {
        observer.close();
        subscriptions.forEach(SubscriptionHandle::close);
    }
}
