package io.stanchion.node.cluster;

import io.stanchion.node.raft.RaftNode;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the members of the Raft group and transfers leadership. Only the leader can do either. Each change of members is one entry of the
 * log, committed by joint consensus (Raft dissertation, section 4.3). A change that would leave the group without a majority of live
 * members is refused. All calls block.
 */
public final class RaftAdmin {
    private static final Logger log = LoggerFactory.getLogger(RaftAdmin.class);
    private static final long CHANGE_SECONDS = 120;

    private final RaftNode node;
    private final LeadershipTransfer leadership;
    private final String selfId;

    /** Queries the identity of the node at an address. */
    public interface PeerIdentifier {
        /**
         * @return the same node with its peer ID
         * @throws IOException if there is no answer, if another node answers, or if the node does not wait to be added
         */
        GroupMember identify(GroupMember asked) throws IOException;
    }

    public RaftAdmin(RaftNode node) {
        this.node = node;
        this.leadership = new LeadershipTransfer(node);
        this.selfId = node.nodeId();
    }

    // Leadership

    /** Transfers leadership to the most up-to-date follower, if this node leads. Blocks for a few seconds at most. */
    public void transferLeadership() {
        leadership.transferLeadership();
    }

    /**
     * Transfers leadership to another member.
     *
     * @param nodeId the new leader; empty for the most up-to-date follower
     * @return the ID of the new leader
     * @throws IOException if this node does not lead, if there is no such member, or if that member lags or does not become leader
     */
    public String transfer(String nodeId) throws IOException {
        return leadership.transfer(nodeId);
    }

    /**
     * Transfers leadership to the most up-to-date eligible member.
     *
     * @param isEligible whether a member, given by its node ID, is eligible
     * @return the ID of the new leader
     * @throws IOException if this node does not lead, or if no eligible member becomes leader
     */
    public String transferAmong(Predicate<String> isEligible) throws IOException {
        return leadership.transferAmong(isEligible);
    }

    /** The other members, as this leader sees them. */
    public List<TransfereeSelector.Candidate> followers() throws IOException {
        return FollowerStates.of(node, RatisAdminClient.leading(node)).candidates(node::statsOf);
    }

    /** Whether this node leads, and has waited in vain for an answer of that node. */
    public boolean isSilent(String nodeId) {
        try {
            return FollowerStates.of(node, RatisAdminClient.leading(node)).contactWith(nodeId)
                    == FollowerStates.Contact.SILENT;
        } catch (IOException e) {
            return false;
        }
    }

    // Members

    /**
     * Removes a member that has lost its log, before that member runs again. Without its log it must not vote.
     *
     * @throws IOException if this node does not lead, if the change is refused, or if the member still answers: then the request came from
     *     another node with the same ID
     */
    public void removeVoter(String nodeId) throws IOException {
        RaftServer.Division running = RatisAdminClient.leading(node);
        MemberList present = members(running);
        MemberList left = present.without(nodeId);
        if (left.size() < present.size()) {
            requireGone(running, nodeId);
            List<String> absent = absent(running, left);
            int living = left.size() - absent.size();
            if (living < present.size() / 2 + 1) {
                refuseIfTooSoon(running, absent);
                throw new IOException("without node " + nodeId + " only " + living + " of " + present.size()
                        + " members can be reached: no majority; bring the others back first");
            }
            log.info("removing a voter that has lost its data node={}", nodeId);
            change(present, left);
        }
    }

    /** A member without a log does not run its replica, so a member that answers this leader still has its log. */
    private void requireGone(RaftServer.Division running, String nodeId) throws IOException {
        switch (FollowerStates.of(node, running).contactWith(nodeId)) {
            case HEARD -> throw new IOException("node " + nodeId + " still answers; stop it first");
            case UNKNOWN -> throw new TooSoonException(List.of(nodeId));
            case SILENT -> {}
        }
    }

    /**
     * Adds a node to the group. It becomes a voter when its log has caught up.
     *
     * @throws IOException if this node does not lead, if the node is already a member at another address, if another member has one of its
     *     addresses, or if the node does not catch up
     */
    public void add(GroupMember joining) throws IOException {
        add(joining, asked -> asked);
    }

    /** Adds a node on request of an operator, after that node has confirmed its name and address. */
    public void add(GroupMember asked, PeerIdentifier peerIdentifier) throws IOException {
        RaftServer.Division running = RatisAdminClient.leading(node);
        MemberList present = members(running);
        if (present.contains(asked)) {
            return;
        }
        present.refuseSecondAddress(asked);
        present.refuseTakenAddress(asked);
        GroupMember joining = peerIdentifier.identify(asked);
        change(present, present.with(joining));
        log.info("a member is in the group node={} members={}", joining, present.with(joining));
    }

    /**
     * Adds a node that has discovered the cluster. A silent member with its node ID or address is the same node before it lost its disk, and
     * is replaced in the same step.
     *
     * @throws IOException as {@link #add}, and if such a member still answers
     */
    public void admit(GroupMember joining) throws IOException {
        RaftServer.Division running = RatisAdminClient.leading(node);
        MemberList present = members(running);
        if (present.contains(joining)) {
            return;
        }
        List<String> displaced = present.displacedBy(joining);
        MemberList left = present;
        for (String nodeId : displaced) {
            if (nodeId.equals(selfId)) {
                throw new IOException("the leader has this node ID or address itself; give each node its own");
            }
            requireGone(running, nodeId);
            left = left.without(nodeId);
        }
        change(present, left.with(joining));
        log.info("a member is in the group node={} replaced={} members={}", joining, displaced, left.with(joining));
    }

    /**
     * Changes the address of a member. A new address needs a new peer ID, so this replaces the old entry of the member in one step.
     *
     * @throws IOException as {@link #add}, and if the node is not a member
     */
    public void move(GroupMember moved) throws IOException {
        RaftServer.Division running = RatisAdminClient.leading(node);
        MemberList present = members(running);
        if (present.contains(moved)) {
            return;
        }
        MemberList others = present.without(moved.nodeId());
        present.requireMember(moved.nodeId());
        others.refuseTakenAddress(moved);
        requireMajority(running, others);
        change(present, others.with(moved));
        log.info("a member has moved node={} members={}", moved, others.with(moved));
    }

    /**
     * Removes a node from the group permanently.
     *
     * @throws NotLeaderException if this node does not lead. Also if this node itself is to be removed: it has then transferred leadership,
     *     and the request must go to the new leader
     * @throws IOException if the remaining members would have no majority
     */
    public void remove(String nodeId) throws IOException {
        RaftServer.Division running = RatisAdminClient.leading(node);
        MemberList present = members(running);
        MemberList left = present.without(nodeId);
        present.requireMember(nodeId);
        if (left.size() == 0) {
            throw new IOException("node " + nodeId + " is the last member");
        }
        requireMajority(running, left);
        requireOther(nodeId);
        change(present, left);
        log.info("a member was removed node={} members={}", nodeId, left);
    }

    /**
     * Replaces a member by another node in one step. A group of three with a dead member would have no majority to spare between two steps.
     *
     * @throws IOException as {@link #add} and {@link #remove}
     */
    public void replace(String oldNodeId, GroupMember asked, PeerIdentifier peerIdentifier) throws IOException {
        RaftServer.Division running = RatisAdminClient.leading(node);
        MemberList present = members(running);
        MemberList left = present.without(oldNodeId);
        if (left.size() == present.size() && present.contains(asked)) {
            return;
        }
        present.requireMember(oldNodeId);
        present.refuseSecondAddress(asked);
        left.refuseTakenAddress(asked);
        requireMajority(running, left);
        requireOther(oldNodeId);
        GroupMember joining = peerIdentifier.identify(asked);
        change(present, left.with(joining));
        log.info("a member was replaced old={} new={}", oldNodeId, joining);
    }

    /**
     * Transfers leadership if this node leads and the Raft configuration has an outdated address for it. Does nothing while the other
     * members have no majority without this node.
     *
     * @param self this node at its present address
     */
    void stepDownIfMoved(GroupMember self) {
        RaftServer.Division running = node.division();
        if (running == null || !running.getInfo().isLeaderReady()) {
            return;
        }
        MemberList present = members(running);
        MemberList others = present.without(selfId);
        // The peer ID may have changed since the node was configured. That is not an address change.
        if (others.size() == present.size() || present.contains(self.withRaftId(""))) {
            return;
        }
        try {
            requireMajority(running, others);
            transfer("");
        } catch (IOException e) {
            log.debug("this leader has a new address and cannot transfer leadership yet: {}", e.getMessage());
        }
    }

    /** A leader cannot complete its own removal, so it transfers leadership first. */
    private void requireOther(String nodeId) throws IOException {
        if (nodeId.equals(selfId)) {
            transfer("");
            throw new NotLeaderException();
        }
    }

    private void requireMajority(RaftServer.Division running, MemberList next) throws IOException {
        List<String> absent = absent(running, next);
        int living = next.size() - absent.size();
        if (living <= next.size() / 2) {
            refuseIfTooSoon(running, absent);
            throw new IOException("that would leave the members " + next + ", of which " + String.join(", ", absent)
                    + " cannot be reached: no majority; bring them back first");
        }
    }

    /** The listed members that have not answered the leader recently. */
    private List<String> absent(RaftServer.Division running, MemberList asked) throws IOException {
        FollowerStates followers = FollowerStates.of(node, running);
        return asked.nodeIds().stream()
                .filter(id -> !id.equals(selfId) && followers.contactWith(id) != FollowerStates.Contact.HEARD)
                .toList();
    }

    private void refuseIfTooSoon(RaftServer.Division running, List<String> absent) throws IOException {
        FollowerStates followers = FollowerStates.of(node, running);
        List<String> unknown = absent.stream()
                .filter(id -> followers.contactWith(id) == FollowerStates.Contact.UNKNOWN)
                .toList();
        if (!unknown.isEmpty()) {
            throw new TooSoonException(unknown);
        }
    }

    /** Whether this node leads and all members answer. */
    public boolean allMembersRespond() {
        try {
            return silentMembers().isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    /** IDs of members that do not answer this leader, or have not done so yet. */
    List<String> silentMembers() throws IOException {
        RaftServer.Division running = RatisAdminClient.leading(node);
        return absent(running, members(running));
    }

    private MemberList members(RaftServer.Division running) {
        return MemberList.of(running.getRaftConf().getCurrentPeers(), node.addresses());
    }

    /** Compare-and-set: fails if the Raft configuration has changed meanwhile. */
    private void change(MemberList present, MemberList next) throws IOException {
        SetConfigurationRequest.Arguments change = SetConfigurationRequest.Arguments.newBuilder()
                .setServersInCurrentConf(present.toRaft())
                .setServersInNewConf(next.toRaft())
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .build();
        RatisAdminClient.await(
                node.ask((server, origin) -> server.setConfigurationAsync(new SetConfigurationRequest(
                        origin.client(), origin.server(), origin.group(), origin.callId(), change))),
                TimeUnit.SECONDS.toMillis(CHANGE_SECONDS),
                "not done within " + CHANGE_SECONDS
                        + " s, but it continues: a node that has much to copy is still catching up;"
                        + " ask \"stanchion cluster status\" whether it is a member");
    }

    /** This leader is too new to know which members answer, or the next one lags. Nothing was changed; the request can be repeated. */
    public static final class TooSoonException extends IOException {
        private static final long serialVersionUID = 1;

        TooSoonException(List<String> nodeIds) {
            this("this leader is new and does not know yet whether it reaches " + String.join(", ", nodeIds));
        }

        TooSoonException(String reason) {
            super(reason + "; try again in a moment");
        }
    }

    /** This node does not lead. If a change had begun, the next leader knows whether it was made. */
    public static final class NotLeaderException extends IOException {
        private static final long serialVersionUID = 1;

        NotLeaderException() {
            super("this node does not lead");
        }
    }
}
