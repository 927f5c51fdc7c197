package io.stanchion.node.cluster;

import io.stanchion.node.raft.LogReports;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.ForcedConfiguration;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that too many members have lost their data for any election, and lets an operator rebuild the cluster from this node. That is not
 * automatic: this node may lack the last acknowledged entries, and the other disks may only be unmounted. Thread-safe.
 *
 * <p>A silent member never counts as empty. So the members that are left out are no majority, and cannot continue as a second cluster.
 */
public final class ClusterRebuilder {
    private static final Logger log = LoggerFactory.getLogger(ClusterRebuilder.class);

    private final DataDirectory data;
    private final RaftNode raft;
    private final VoterAdmission.Peers peers;
    private final Predicate<GroupMember> isDiscoveredEmpty;
    private final Consumer<String> restart;
    private final AtomicBoolean isRestartDue = new AtomicBoolean();
    private volatile String advice = "";

    /**
     * @param isDiscoveredEmpty whether an empty node has taken the place of a member, under another node ID or at another address
     * @param restart restarts this node, for the given reason
     */
    public ClusterRebuilder(
            DataDirectory data,
            RaftNode raft,
            VoterAdmission.Peers peers,
            Predicate<GroupMember> isDiscoveredEmpty,
            Consumer<String> restart) {
        this.data = data;
        this.raft = raft;
        this.peers = peers;
        this.isDiscoveredEmpty = isDiscoveredEmpty;
        this.restart = restart;
    }

    /** The problem and the command that solves it; empty unless the cluster must be rebuilt, and can be from this node. */
    public String advice() {
        return raft.knowsLeader() ? "" : advice;
    }

    /** To be called once a second. Blocks while it asks the other members. */
    public void poll() {
        if (isRestartDue.getAndSet(false)) {
            restart.accept("an operator rebuilds the cluster from this node");
        } else if (raft.knowsLeader()) {
            advice = "";
        } else {
            updateAdvice();
        }
    }

    private void updateAdvice() {
        try {
            String found = "no leader can be elected, because the data of " + String.join(", ", requireLostMajority())
                    + " is gone; if it is gone for good, run \"stanchion cluster rebuild " + data.nodeId()
                    + "\" on the machine of node " + data.nodeId() + ", which has data";
            if (!found.equals(advice)) {
                log.error("{}", found);
            }
            advice = found;
        } catch (IOException notNeeded) {
            advice = "";
        }
    }

    /**
     * Blocks while it asks the other members. The node restarts at the next {@link #poll}, so that the operator gets the reply first.
     *
     * @throws IOException if the cluster need not be rebuilt, or not from this node
     */
    void rebuild() throws IOException {
        requireLostMajority();
        new ForcedConfiguration(data).request();
        isRestartDue.set(true);
    }

    /** Returns the members without data. */
    private List<String> requireLostMajority() throws IOException {
        LogReport own = raft.logReport();
        if (raft.knowsLeader()) {
            throw new IOException("node " + raft.leader() + " leads the cluster; nothing was changed");
        } else if (data.stage() != DataDirectory.Stage.MEMBER
                || !own.hasEnd()
                || own.getState() == LogReport.State.UNUSABLE) {
            throw new IOException(
                    "node " + data.nodeId() + " has no usable data, or is still reading it; see its /healthz");
        }
        List<GroupMember> members = raft.isStarted() ? raft.members() : data.members();
        List<String> empty = new ArrayList<>();
        for (GroupMember member : members) {
            if (!member.nodeId().equals(data.nodeId()) && isEmpty(member, LogReports.positionOf(own.getEnd()))) {
                empty.add(member.nodeId());
            }
        }
        if (empty.isEmpty() || members.size() - empty.size() > members.size() / 2) {
            throw new IOException("only " + empty.size() + " of " + members.size()
                    + " members run without data, so the others may still"
                    + " elect a leader; start all nodes, those that have lost their disks with empty directories");
        }
        return empty;
    }

    /** @throws IOException if the member has had more than this node */
    private boolean isEmpty(GroupMember member, LogPosition ownEnd) throws IOException {
        PeerStateReply reply;
        try {
            reply = peers.peerState(member.nodeId(), data.directoryId());
        } catch (IOException silent) {
            return isDiscoveredEmpty.test(member);
        }
        if (ownEnd.isBefore(LogReports.positionOf(reply.getLog().getEnd()))) {
            throw new IOException("node " + member.nodeId() + " has later entries than node " + data.nodeId()
                    + "; rebuild from that node, or start it with an empty directory to give them up");
        }
        return reply.getLog().getState() == LogReport.State.UNUSABLE
                && reply.getQuarantineReason().isEmpty();
    }
}
