package io.stanchion.node.cluster;

import io.stanchion.gateway.link.LinkGroup;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Applies {@link LinkGroup#withinLimit} in each poll, and counts a hub when it begins to be left out. Owned by the thread of {@link LinkAssigner}. */
final class DiallingHubLimit {
    private final LimitCounters limitCounters;
    private Set<LinkGroup> refused = Set.of();

    DiallingHubLimit(LimitCounters limitCounters) {
        this.limitCounters = limitCounters;
    }

    List<OpenLinkCount> admitted(List<OpenLinkCount> all) {
        Set<LinkGroup> groups = all.stream().map(OpenLinkCount::group).collect(Collectors.toSet());
        Set<LinkGroup> kept = LinkGroup.withinLimit(groups);
        Set<LinkGroup> before = refused;
        refused = groups.stream().filter(group -> !kept.contains(group)).collect(Collectors.toSet());
        for (LinkGroup hub : refused) {
            if (!before.contains(hub)) {
                limitCounters.record(
                        Limit.DIALLING_HUBS,
                        "more than {} hubs dial this cluster, so the {} reaches no streams, imports or mappings; remove hub: true from some remotes",
                        LinkGroup.DIALLING_HUBS_MAX,
                        hub.name());
            }
        }
        return all.stream().filter(reach -> kept.contains(reach.group())).toList();
    }
}
