package io.stanchion.node.cluster;

import io.stanchion.gateway.link.LinkGroup;
import java.util.Optional;

/**
 * How many open links one node has in one group. The nodes tell each other through the mesh; a stopping node reports none.
 *
 * @param incarnation of the node
 */
record OpenLinkCount(String nodeId, long incarnation, LinkGroup group, int links) {
    private static final int FIELDS = 5;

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
