package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Scope;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.forwarding.ForwardingTable;
import io.stanchion.gateway.core.forwarding.Hop;
import io.stanchion.gateway.core.forwarding.InterestFilter;
import io.stanchion.gateway.core.forwarding.LinkInterest;
import io.stanchion.gateway.core.forwarding.LinkInterestListener;
import io.stanchion.gateway.core.forwarding.Origin;
import io.stanchion.gateway.core.forwarding.ReplyPrefix;
import io.stanchion.gateway.core.forwarding.ServiceMode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The interest that this node announces on one link: the sum of all subscriptions that a message from the link could reach. Immutable. It
 * keeps no counts, but compares the sums before and after a change. So a link costs no memory for each subscription.
 */
final class LinkView {
    private static final List<String> ONE_SUM = List.of("");

    private final Origin link;
    private final boolean isBySpoke;
    private final LinkInterestListener listener;
    private final InterestFilter filter;
    private final boolean hasServices;

    /** @param isBySpoke whether each spoke cluster has a sum of its own */
    LinkView(Origin link, boolean isBySpoke, LinkInterestListener listener, InterestFilter filter, ServiceMode mode) {
        this.link = link;
        this.isBySpoke = isBySpoke;
        this.listener = listener;
        this.filter = filter;
        this.hasServices = mode != ServiceMode.OFF;
    }

    InterestFilter filter() {
        return filter;
    }

    LinkView with(InterestFilter changedFilter, ServiceMode mode) {
        return new LinkView(link, isBySpoke, listener, changedFilter, mode);
    }

    void onChanged(Subject pattern, @Nullable Subject group, Interests before, Interests after) {
        if (!isAnnounced(pattern, group)) {
            return;
        }
        for (String spoke : spokeClusters(before, after)) {
            int weight = weight(after, group, spoke);
            if (weight != weight(before, group, spoke)) {
                listener.onInterest(pattern, group, spoke, weight);
            }
        }
    }

    /** Announces how this view of one pattern differs from the previous view, if there was one. */
    void onReplaced(@Nullable LinkView previous, Subject pattern, Interests interests) {
        interests.forEachName(group -> {
            for (String spoke : spokeClusters(interests, Interests.NONE)) {
                int before = previous == null ? 0 : previous.announced(pattern, interests, group, spoke);
                int after = announced(pattern, interests, group, spoke);
                if (after != before) {
                    listener.onInterest(pattern, group, spoke, after);
                }
            }
        });
    }

    private int announced(Subject pattern, Interests interests, @Nullable Subject group, String spoke) {
        return isAnnounced(pattern, group) ? weight(interests, group, spoke) : 0;
    }

    /** Only a leaf node needs interest to send a routed reply; other servers read the prefix. */
    private boolean isAnnounced(Subject pattern, @Nullable Subject group) {
        if (ReplyPrefix.isReserved(pattern) && (link.kind() != Hop.LEAF || pattern.equals(Router.CLIENTS))) {
            return false;
        }
        return filter.allows(pattern, group);
    }

    private Iterable<String> spokeClusters(Interests before, Interests after) {
        if (!isBySpoke) {
            return ONE_SUM;
        }
        Set<String> names = new LinkedHashSet<>(ONE_SUM);
        for (LinkInterest each : before.links().and(after.links()).all()) {
            names.add(each.origin().spokeCluster());
        }
        return names;
    }

    private int weight(Interests interests, @Nullable Subject group, String spoke) {
        int max = group == null || link.kind() == Hop.SUPER_CLUSTER ? 1 : LinkInterest.WEIGHT_MAX;
        long sum = spoke.isEmpty() ? weightInCluster(interests, group) : 0;
        List<LinkInterest> linked = interests.links().all();
        for (int i = 0; i < linked.size() && sum < max; i++) {
            LinkInterest each = linked.get(i);
            if (Objects.equals(group, each.queueGroup())
                    && (!isBySpoke || spoke.equals(each.origin().spokeCluster()))
                    && ForwardingTable.allows(link, each.origin())) {
                sum += each.weight();
            }
        }
        return (int) Math.min(sum, max);
    }

    private long weightInCluster(Interests interests, @Nullable Subject name) {
        boolean reachesMesh = ForwardingTable.allows(link, Origin.MESH);
        if (name == null) {
            return reachable(interests.plain()) + (reachesMesh ? interests.peers().length : 0);
        }
        GroupInterest group = interests.group(name);
        return group == null ? 0 : reachable(group.members()) + (reachesMesh ? group.peerMembers() : 0);
    }

    private long reachable(LocalInterestList subscriptions) {
        return subscriptions.count(
                scope -> scope == Scope.CLUSTER || (hasServices && ForwardingTable.allows(link.kind(), scope)));
    }
}
