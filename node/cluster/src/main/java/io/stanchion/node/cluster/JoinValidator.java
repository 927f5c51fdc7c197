package io.stanchion.node.cluster;

import io.stanchion.node.peer.AdminCalls;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks which node answers at an address before the leader adds it to the group. Ratis caches the first address of each peer for the life
 * of the process, so a wrong address could not be corrected without a restart of the leader.
 */
final class JoinValidator implements RaftAdmin.PeerIdentifier {
    private final String clusterId;
    private final AdminCalls calls;
    private final IntSupplier featureLevel;

    /** @param featureLevel of the cluster */
    JoinValidator(String clusterId, AdminCalls calls, IntSupplier featureLevel) {
        this.featureLevel = featureLevel;
        this.clusterId = clusterId;
        this.calls = calls;
    }

    @Override
    public GroupMember identify(GroupMember asked) throws IOException {
        String address = asked.host() + ":" + asked.peerPort();
        StatusReply answer = answer(asked, address);
        if (!answer.getClusterId().equals(clusterId)) {
            throw new IOException(
                    "at " + address + " is a node of cluster " + answer.getClusterId() + ", not of " + clusterId);
        }
        if (!answer.getNodeId().equals(asked.nodeId())) {
            throw new IOException("at " + address + " is node " + answer.getNodeId() + ", not " + asked.nodeId()
                    + "; nothing was changed, correct the name or the address");
        }
        if (!answer.hasSelf()) {
            throw new NotStartedException(
                    "node " + asked.nodeId() + " at " + address + " is still starting: " + answer.getNotReadyReason(),
                    null);
        }
        if (!answer.getWaiting()) {
            throw new IOException("node " + asked.nodeId() + " at " + address + " does not wait to be added ("
                    + (answer.getNotReadyReason().isEmpty() ? "it is ready" : answer.getNotReadyReason())
                    + "); a member that has lost its data or has moved comes back by itself, any other node needs an empty"
                    + " data directory");
        }
        refuseOutdated("node " + asked.nodeId() + " at " + address, answer.getFeatureLevel());
        GroupMember itself = GroupMember.of(answer.getSelf());
        if (itself.raftPort() != asked.raftPort()) {
            throw new IOException(
                    "node " + asked.nodeId() + " at " + address + " has Raft port " + itself.raftPort() + ", not "
                            + asked.raftPort() + "; write " + asked.nodeId() + "=" + address + ":" + itself.raftPort());
        }
        return asked.withRaftId(itself.raftId());
    }

    /**
     * Refuses a node that could not apply the log of this cluster.
     *
     * @param node the node's name, for the error message
     * @param known the highest level that the node supports
     */
    void refuseOutdated(String node, int known) throws IOException {
        int level = featureLevel.getAsInt();
        if (known < level) {
            throw new IOException(node + " runs a version that is too old: this cluster uses what is new in "
                    + FeatureLevel.versionOf(level) + "; start the node with that version or a later one");
        }
    }

    private StatusReply answer(GroupMember asked, String address) throws IOException {
        try {
            return calls.firstStatus(asked.host(), asked.peerPort());
        } catch (AdminCalls.NoAnswerException e) {
            throw new NotStartedException(
                    "no node answers this leader at " + address
                            + (isUnknownHost(e) ? ": the name does not resolve" : ""),
                    e);
        }
    }

    private static boolean isUnknownHost(@Nullable Throwable failure) {
        return failure != null && (failure instanceof UnknownHostException || isUnknownHost(failure.getCause()));
    }

    /** The node does not answer, or is still starting. The leader cannot tell a wrong address from a node that will start soon. */
    static final class NotStartedException extends IOException {
        private static final long serialVersionUID = 1;

        NotStartedException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }
}
