package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.SubscriberSet.Members;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The interest that this node announces on one link: the sum of all subscriptions that a message from the link could reach. Immutable. It
 * keeps no counts, but compares the sums before and after a change. So a link costs no memory for each subscription.
 */
final class LinkInterestView {
    private static final List<String> ONE_SUM = List.of("");

    private final IngressOrigin link;
    private final boolean isBySpoke;
    private final LinkInterestListener listener;
    private final InterestFilter filter;
    private final boolean hasServices;
    private final boolean hasStreaming;

    /** Null unless this is a link to a hub whose messages this node passes to the gateways. */
    private final @Nullable HubTransit transit;

    /** Announced without a subscription, because the other server cannot know where their messages go. */
    private final Set<Subject> mappingSources;

    /** The nodes to which this link is lent. */
    private final Set<String> borrowers;

    /** @param isBySpoke whether each spoke cluster has a sum of its own */
    LinkInterestView(
            IngressOrigin link,
            boolean isBySpoke,
            LinkInterestListener listener,
            InterestFilter filter,
            LinkServingMode mode,
            boolean hasStreaming,
            @Nullable HubTransit transit,
            Set<Subject> mappingSources,
            Set<String> borrowers) {
        this.link = link;
        this.isBySpoke = isBySpoke;
        this.listener = listener;
        this.filter = filter;
        this.hasServices = mode != LinkServingMode.OFF;
        this.hasStreaming = hasStreaming;
        this.transit = hasServices ? transit : null;
        this.mappingSources =
                link.kind() == HopKind.LEAF || (link.kind() == HopKind.HUB && hasServices) ? mappingSources : Set.of();
        this.borrowers = borrowers;
    }

    InterestFilter filter() {
        return filter;
    }

    Set<Subject> mappingSources() {
        return mappingSources;
    }

    LinkInterestView with(
            InterestFilter changedFilter,
            LinkServingMode mode,
            @Nullable HubTransit changedTransit,
            Set<Subject> changedSources,
            Set<String> changedBorrowers) {
        return new LinkInterestView(
                link,
                isBySpoke,
                listener,
                changedFilter,
                mode,
                hasStreaming,
                changedTransit,
                changedSources,
                changedBorrowers);
    }

    void onChanged(Subject pattern, @Nullable Subject group, Members before, Members after) {
        if (!isAnnounced(pattern, group)) {
            return;
        }
        announceStandIn(needsStandIn(pattern, group, before), needsStandIn(pattern, group, after));
        for (String spoke : spokeClusters(before, after)) {
            int weight = weight(pattern, after, group, spoke);
            if (weight != weight(pattern, before, group, spoke)) {
                listener.onInterest(pattern, group, spoke, weight);
            }
        }
    }

    /** Announces how this view of some subscriptions differs from the previous view, if there was one. */
    void onReplaced(@Nullable LinkInterestView previous, Subject pattern, @Nullable Subject group, Members members) {
        announceStandIn(
                previous != null && previous.needsStandIn(pattern, group, members),
                needsStandIn(pattern, group, members));
        for (String spoke : spokeClusters(members, Members.NONE)) {
            int before = previous == null ? 0 : previous.announced(pattern, members, group, spoke);
            int after = announced(pattern, members, group, spoke);
            if (after != before) {
                listener.onInterest(pattern, group, spoke, after);
            }
        }
    }

    private boolean needsStandIn(Subject pattern, @Nullable Subject group, Members members) {
        return group == null
                && filter.hidesOtherLinks(pattern)
                && InterestFilter.STAND_IN.covers(pattern)
                && (filter.isIsolated() ? members.linked().reachableFromIsolated(link) : reachable(members.linked()))
                        > 0
                && isAnnounced(pattern, null)
                && isAnnounced(InterestFilter.STAND_IN, null);
    }

    private void announceStandIn(boolean before, boolean after) {
        if (before != after) {
            listener.onInterest(InterestFilter.STAND_IN, null, "", after ? 1 : 0);
        }
    }

    private int announced(Subject pattern, Members members, @Nullable Subject group, String spoke) {
        return isAnnounced(pattern, group) ? weight(pattern, members, group, spoke) : 0;
    }

    /** Only a leaf link needs interest to send a routed reply; other servers read the prefix. */
    private boolean isAnnounced(Subject pattern, @Nullable Subject group) {
        if (RoutedReplyPrefix.isReserved(pattern)
                && ((link.kind() != HopKind.LEAF && transit == null) || pattern.equals(Router.CLIENTS))) {
            return false;
        }
        return filter.allows(pattern, group);
    }

    private Iterable<String> spokeClusters(Members before, Members after) {
        if (!isBySpoke) {
            return ONE_SUM;
        }
        Set<String> names = new LinkedHashSet<>(ONE_SUM);
        names.addAll(before.linked().spokeClusters());
        names.addAll(after.linked().spokeClusters());
        return names;
    }

    private int weight(Subject pattern, Members members, @Nullable Subject group, String spoke) {
        if (LoopMarker.isOfHub(pattern)) { // never that of a client or a link
            boolean isOwn = members.local().count(scope -> scope == SubscriptionScope.NODE) > 0;
            return isOwn && link.kind() == HopKind.SUPER_CLUSTER ? 1 : 0;
        }
        if (isAnnouncedForTransit(pattern, members)) {
            return 1;
        }
        LinkQueueWeights linked =
                group == null && filter.hidesOtherLinks(pattern) ? LinkQueueWeights.NONE : members.linked();
        long sum = isBySpoke ? linked.reachableFrom(link, spoke) : reachable(linked);
        if (filter.isIsolated() && !LoopMarker.isMarker(pattern)) {
            sum = linked.reachableFromIsolated(link);
        }
        if (LoopMarker.isMarker(pattern)) { // never that of a client, and to a spoke only as its own echo
            sum = link.kind() == HopKind.LEAF && !linked.contains(link) ? 0 : sum;
        } else if (group == null && mappingSources.contains(pattern)) {
            sum = 1;
        } else if (spoke.isEmpty()) {
            sum += reachable(members.local())
                    + (ForwardingTable.allows(link, IngressOrigin.MESH) ? members.inMesh() : 0)
                    + (borrowers.isEmpty() ? 0 : members.at(borrowers));
            if (sum == 0 && reachesGateway(linked)) { // a queue group prefers this cluster
                sum = group != null && (members.inMesh() > 0 || linked.hasOtherServerOfCluster()) ? 0 : 1;
            }
        }
        return (int) Math.min(sum, group == null || link.kind() == HopKind.SUPER_CLUSTER ? 1 : LinkInterest.WEIGHT_MAX);
    }

    private boolean reachesGateway(LinkQueueWeights linked) {
        return transit != null && !transit.notTo().containsAll(linked.otherClusters());
    }

    /** Each transit marker of this cluster goes to the cluster that it names, and those of other clusters go to the hubs. */
    private boolean isAnnouncedForTransit(Subject pattern, Members members) {
        return LoopMarker.isOfTransit(pattern)
                && (link.kind() == HopKind.HUB
                        ? !members.linked().otherClusters().isEmpty()
                        : link.kind() == HopKind.SUPER_CLUSTER
                                && members.local().size() + members.inMesh() > 0
                                && LoopMarker.isFor(link.gatewayCluster(), pattern));
    }

    private long reachable(LinkQueueWeights linked) {
        return linked.reachableFrom(link) + (borrowers.isEmpty() ? 0 : linked.behind(borrowers));
    }

    private long reachable(LocalInterestList subscriptions) {
        return subscriptions.count(scope -> scope == SubscriptionScope.CLUSTER
                || (hasServices
                        && (hasStreaming || scope != SubscriptionScope.SERVICE)
                        && ForwardingTable.allows(link.kind(), scope)));
    }
}
