package io.stanchion.node.cluster;

import io.stanchion.node.cluster.TransfereeSelector.Candidate;
import io.stanchion.node.peer.NodeStats;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.raftsm.ratis.RaftPeerIds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * The state of a leader's followers at one moment. Ratis starts the timer of a follower's last answer when the term starts, so a small
 * value does not prove that the follower has answered. A follower that has not answered in this term counts as unknown until the leader has
 * waited long enough to call it silent.
 */
final class FollowerStates {
    private final long roleMillis;
    private final long silentMillisMax;
    private final List<ServerRpcProto> followers;
    private final long[] matches;

    /** Whether a follower answers its leader. The order matters: the best value comes first. */
    enum Contact {
        /** The follower has answered recently. */
        HEARD,
        /** The leader has not led long enough to know. */
        UNKNOWN,
        /** The follower has not answered within the timeout. */
        SILENT
    }

    private FollowerStates(long roleMillis, long silentMillisMax, List<ServerRpcProto> followers, long[] matches) {
        this.roleMillis = roleMillis;
        this.silentMillisMax = silentMillisMax;
        this.followers = followers;
        this.matches = matches;
    }

    /** The followers of the node that leads. */
    static FollowerStates of(RaftNode node, RaftServer.Division leading) throws RaftAdmin.NotLeaderException {
        return of(leading.getInfo(), node.silentMillis());
    }

    /**
     * Reads the state from Ratis, which reports names and log positions in two lists of the same order.
     *
     * @param silentMillisMax a follower that has not answered for longer counts as silent
     */
    static FollowerStates of(DivisionInfo info, long silentMillisMax) throws RaftAdmin.NotLeaderException {
        RoleInfoProto role = info.getRoleInfoProto();
        long[] matches = info.getFollowerMatchIndices();
        if (!role.hasLeaderInfo() || matches == null) {
            throw new RaftAdmin.NotLeaderException();
        }
        return of(role, silentMillisMax, matches);
    }

    static FollowerStates of(RoleInfoProto role, long silentMillisMax, long... matches) {
        return new FollowerStates(
                role.getRoleElapsedTimeMs(),
                silentMillisMax,
                role.getLeaderInfo().getFollowerInfoList(),
                matches);
    }

    /** Whether a node answers. A node that is being added again is listed twice, under two Raft names; the better value counts. */
    Contact contactWith(String nodeId) {
        Contact best = Contact.SILENT;
        for (ServerRpcProto follower : followers) {
            if (RaftPeerIds.nodeId(follower.getId()).equals(nodeId)) {
                Contact contact = contact(follower.getLastRpcElapsedTimeMs());
                best = contact.compareTo(best) < 0 ? contact : best;
            }
        }
        return best;
    }

    private Contact contact(long elapsedMillis) {
        if (elapsedMillis <= Math.min(roleMillis, silentMillisMax)) {
            return Contact.HEARD;
        }
        return roleMillis > silentMillisMax ? Contact.SILENT : Contact.UNKNOWN;
    }

    /** All followers as possible leaders. Their log positions are 0 while the members are being changed. */
    List<Candidate> candidates(Function<String, NodeStats> stats) {
        List<Candidate> candidates = new ArrayList<>();
        for (int i = 0; i < followers.size(); i++) {
            String id = RaftPeerIds.nodeId(followers.get(i).getId());
            boolean isMatchKnown = matches.length == followers.size();
            candidates.add(new Candidate(
                    id,
                    isMatchKnown ? matches[i] : 0,
                    silentMillis(followers.get(i).getLastRpcElapsedTimeMs()),
                    stats.apply(id)));
        }
        return candidates;
    }

    /** An unknown follower gets a value just above the limit, so that it is chosen as leader only if there is no better one. */
    private long silentMillis(long elapsedMillis) {
        long beyondHeartbeats = Math.max(0, elapsedMillis - (silentMillisMax - RaftNode.SILENT_MILLIS));
        return contact(elapsedMillis) == Contact.UNKNOWN
                ? Math.max(RaftNode.SILENT_MILLIS + 1, beyondHeartbeats)
                : beyondHeartbeats;
    }
}
