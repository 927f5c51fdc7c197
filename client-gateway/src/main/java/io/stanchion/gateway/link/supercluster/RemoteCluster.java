package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.link.DialSettings;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkDialler;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.RetryPolicy;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Another cluster: the addresses of its servers, its links with this node, and the dialler of the outbound link. Owned by the control loop; any
 * thread may ask for the status.
 */
final class RemoteCluster {
    private final String name;
    private final LocalCluster local;
    private final RemoteClusters remotes;
    private final Set<InboundLink> inbound = new LinkedHashSet<>();
    private final RedialPolicy redials = new RedialPolicy();
    private final LinkDialler dialler;

    private DialSettings settings;

    /** Null until the other server has accepted the login. */
    private volatile @Nullable OutboundLink outbound;

    /** The addresses from the latest INFO on the outbound link, and from gossip since then. They outlive the link. */
    private List<String> remembered = List.of();

    /** The addresses from a server that has the login of a configured URL. No other source may decide where that login is sent. */
    private List<String> trusted = List.of();

    /** The addresses that other nodes of this cluster know from their links. */
    private List<String> ofOtherNodes = List.of();

    /** Dials in the next task of the control loop. */
    RemoteCluster(String name, LinkContext context, LocalCluster local, RemoteClusters remotes) {
        this.name = name;
        this.local = local;
        this.remotes = remotes;
        this.settings = local.config().dialSettings(name, this::nextDelayMillis);
        this.dialler = context.dial(settings, link -> new OutboundLink(link, context, local, remotes, name));
    }

    String name() {
        return name;
    }

    /** The dialler's count of failures is of no use here: it restarts at a link whose login is then refused. */
    private long nextDelayMillis(int unused) {
        LoadedSuperClusterConfig config = local.config();
        boolean isRequired = config.isConfigured(name) || !inbound.isEmpty() || !ofOtherNodes.isEmpty();
        long delayMillis =
                redials.nextDelayMillis(config.config(), dialler.urls().size(), isRequired);
        if (delayMillis == RetryPolicy.GIVE_UP) {
            remotes.forget(this);
            return delayMillis;
        }
        return RetryPolicy.withJitter(delayMillis);
    }

    void add(InboundLink link) {
        inbound.add(link);
        updateDialler();
    }

    void setOutbound(OutboundLink link) {
        outbound = link;
        redials.onAccepted();
        onAddressesChanged(link);
    }

    void remove(ClusterLink link) {
        if (link.equals(outbound)) {
            outbound = null;
        } else if (link instanceof InboundLink accepted) {
            inbound.remove(accepted);
        }
        updateDialler();
    }

    void onAddressesChanged(OutboundLink link) {
        if (!link.peer().addresses().isEmpty()) {
            remembered = link.peer().addresses();
            if (link.hasLoginOf(settings.urls())) {
                trusted = remembered;
            }
            updateDialler();
        }
    }

    void onGossip(List<String> addresses) {
        remembered = ClusterInfo.of(name, Stream.concat(addresses.stream(), remembered.stream()))
                .addresses();
        updateDialler();
    }

    void setAddressesOfOtherNodes(List<String> addresses) {
        ofOtherNodes = addresses;
        updateDialler();
    }

    private void updateDialler() {
        Stream<String> all =
                Stream.of(linked().addresses(), ofOtherNodes, remembered).flatMap(List::stream);
        dialler.discover(trusted, ClusterInfo.of(name, all).addresses());
    }

    /** What this node knows from its own open links. Only this is told to the other nodes, so that they forget a cluster that is gone. */
    ClusterInfo linked() {
        Stream<ClusterLink> links = Stream.concat(Stream.ofNullable(outbound), inbound.stream());
        return ClusterInfo.of(name, links.flatMap(link -> link.peer().addresses().stream()));
    }

    /** All addresses, also those of the configuration. */
    ClusterInfo known() {
        return ClusterInfo.of(name, dialler.urls().stream().map(LinkUrl::address));
    }

    Stream<InboundLink> inbound() {
        return inbound.stream();
    }

    /** Applies to the next attempt; an open link stays. The login of a changed URL goes to no address that the former servers have named. */
    void onReconfigured() {
        DialSettings changed = local.config().dialSettings(name, this::nextDelayMillis);
        if (!changed.urls().equals(settings.urls())) {
            trusted = List.of();
            updateDialler();
        }
        settings = changed;
        dialler.reconfigure(changed);
    }

    LinkServiceStatus.Remote status() {
        return new LinkServiceStatus.Remote(name, known().addresses(), outbound != null);
    }

    /** Closes the outbound link. */
    void stopDialling() {
        dialler.close();
    }
}
