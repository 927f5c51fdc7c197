package io.stanchion.node.cluster;

import io.stanchion.gateway.link.LinkGroup;
import io.stanchion.limit.RateLimitedLogger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * How many open links one node has in one group. The nodes tell each other through the mesh; a stopping node reports none.
 *
 * @param incarnation of the node
 */
record OpenLinkCount(String nodeId, long incarnation, LinkGroup group, int links) {
    private static final int FIELDS = 5;
    private static final RateLimitedLogger warnings =
            new RateLimitedLogger(LoggerFactory.getLogger(OpenLinkCount.class)::warn);

    /** See {@link LinkGroup#withinLimit}. Warns if it drops any. */
    static List<OpenLinkCount> withinLimit(List<OpenLinkCount> all) {
        if (all.size() <= LinkGroup.DIALLING_HUBS_MAX) {
            return all;
        }
        Set<LinkGroup> groups = all.stream().map(OpenLinkCount::group).collect(Collectors.toSet());
        Set<LinkGroup> kept = LinkGroup.withinLimit(groups);
        if (kept.size() < groups.size()) {
            warnings.write(
                    "more than {} hubs dial this cluster, so some hubs of the users with the most reach no streams, imports or mappings;"
                            + " remove hub: true from their remotes",
                    LinkGroup.DIALLING_HUBS_MAX);
        }
        return all.stream().filter(reach -> kept.contains(reach.group())).toList();
    }

    /** Returns nothing for a text that this version cannot read. */
    static Optional<OpenLinkCount> parse(String text) {
        String[] fields = text.split("\n", FIELDS);
        if (fields.length < FIELDS) {
            return Optional.empty();
        }
        try {
            LinkGroup group = new LinkGroup(fields[4], Boolean.parseBoolean(fields[3]));
            return Optional.of(
                    new OpenLinkCount(fields[0], Long.parseLong(fields[1]), group, Integer.parseInt(fields[2])));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    String toText() {
        return nodeId + "\n" + incarnation + "\n" + links + "\n" + group.hasServingNode() + "\n" + group.name();
    }
}
