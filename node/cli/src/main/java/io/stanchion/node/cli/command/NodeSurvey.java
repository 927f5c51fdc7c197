package io.stanchion.node.cli.command;

import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.proto.peer.StatusReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that the nodes that a command may ask belong to one cluster. The cluster ID does not prove that: many clusters keep the default.
 * The founding time does. A node that reports none is judged by the addresses of its members.
 *
 * @param addresses nodes with data come first, and nodes that did not answer last
 * @param foundedNanos 0 if it is not known
 */
record NodeSurvey(List<PeerAddress> addresses, long foundedNanos) {
    /**
     * @param name for the operator
     * @param members by its configuration, including itself; empty if it does not run on this machine
     */
    record Node(PeerAddress address, String name, Set<PeerAddress> members) {}

    /** @param status the default instance if the node did not answer */
    private record Asked(Node node, StatusReply status) {
        boolean hasAnswered() {
            return !status.getClusterId().isEmpty();
        }

        boolean isFounded() {
            return status.getFoundedNanos() != 0;
        }

        Set<PeerAddress> members() {
            Set<PeerAddress> all = new HashSet<>(node.members());
            status.getMembersList()
                    .forEach(member -> all.add(new PeerAddress("", member.getHost(), member.getPeerPort())));
            return all;
        }

        /** A node without a list of peers is in no cluster until it has found one. */
        boolean claimsCluster() {
            return isFounded() || members().size() > 1;
        }

        boolean mayBelongTo(Asked other) {
            if (hasAnswered() && other.hasAnswered() && !status.getClusterId().equals(other.status.getClusterId())) {
                return false;
            } else if (isFounded() && other.isFounded()) {
                return status.getFoundedNanos() == other.status.getFoundedNanos();
            }
            // A local node that does not answer may have the secret of another cluster.
            boolean isUndecided =
                    hasAnswered() ? !claimsCluster() : node.members().isEmpty();
            return isUndecided || !other.claimsCluster() || !Collections.disjoint(members(), other.members());
        }
    }

    /** @throws IOException if the nodes are of several clusters */
    static NodeSurvey of(List<Node> nodes, AdminCalls calls) throws IOException {
        if (nodes.size() == 1) {
            return new NodeSurvey(List.of(nodes.get(0).address()), 0);
        }
        List<Asked> asked = askAll(nodes, calls);
        asked.sort(Comparator.comparing((Asked each) -> !each.isFounded()).thenComparing(each -> !each.hasAnswered()));
        Asked reference =
                asked.stream().filter(Asked::claimsCluster).findFirst().orElse(asked.get(0));
        for (Asked each : asked) {
            if (!each.mayBelongTo(reference)) {
                throw new IOException("these nodes belong to several clusters: " + reference.node.name() + " and "
                        + each.node.name() + "; choose one with --peer HOST:PORT");
            }
        }
        return new NodeSurvey(
                asked.stream().map(each -> each.node.address()).toList(), reference.status.getFoundedNanos());
    }

    private static List<Asked> askAll(List<Node> nodes, AdminCalls calls) {
        List<Asked> asked = new ArrayList<>();
        for (Node node : nodes) {
            PeerAddress at = node.address();
            boolean isFirst = asked.stream().noneMatch(Asked::hasAnswered);
            try {
                asked.add(new Asked(
                        node, isFirst ? calls.firstStatus(at.host(), at.port()) : calls.status(at.host(), at.port())));
            } catch (IOException e) {
                asked.add(new Asked(node, StatusReply.getDefaultInstance()));
            }
        }
        return asked;
    }
}
