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
 * <p>A silent member never counts as empty. So the members that are left out are no majority, and cannot continue as a second cluster. Nor can
 * two members be rebuilt: all must answer, and only the best log qualifies, or among equal ones that of the lowest node ID.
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
            String found = "no leader can be elected, because the data of "
                    + String.join(", ", requireLostMajority().empty())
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
        List<String> silent = requireLostMajority().silent();
        if (!silent.isEmpty()) {
            throw new IOException(
                    "no answer from " + String.join(", ", silent)
                            + ", which may have later entries; start all nodes, those that have lost their disks with empty directories");
        }
        new ForcedConfiguration(data).request();
        isRestartDue.set(true);
    }

    /** The node IDs of the members without data, and of those that have not said what they have. */
    private record Losses(List<String> empty, List<String> silent) {}

    private Losses requireLostMajority() throws IOException {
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
        List<String> silent = new ArrayList<>();
        String best = data.nodeId();
        LogPosition bestEnd = LogReports.positionOf(own.getEnd());
        for (GroupMember member : members) {
            String other = member.nodeId();
            if (other.equals(data.nodeId())) {
                continue;
            }
            PeerStateReply reply = ask(other);
            if (!reply.getLog().hasEnd()) {
                (isDiscoveredEmpty.test(member) ? empty : silent).add(other);
                continue;
            }
            boolean isUsable = reply.getLog().getState() != LogReport.State.UNUSABLE;
            if (!isUsable && reply.getQuarantineReason().isEmpty()) {
                empty.add(other);
            }
            LogPosition end = LogReports.positionOf(reply.getLog().getEnd());
            if (bestEnd.isBefore(end) || (isUsable && end.equals(bestEnd) && other.compareTo(best) < 0)) {
                best = other;
                bestEnd = end;
            }
        }
        if (empty.isEmpty() || members.size() - empty.size() > members.size() / 2) {
            throw new IOException("only " + empty.size() + " of " + members.size()
                    + " members run without data, so the others may still"
                    + " elect a leader; start all nodes, those that have lost their disks with empty directories");
        } else if (!best.equals(data.nodeId())) {
            throw new IOException("node " + best + " has at least the entries of node " + data.nodeId()
                    + "; rebuild from that node, or start it with an empty directory to give up its data");
        }
        return new Losses(empty, silent);
    }

    /** A node that does not answer has an empty report, like one that still reads its log. */
    private PeerStateReply ask(String nodeId) {
        try {
            return peers.peerState(nodeId, data.directoryId());
        } catch (IOException silent) {
            return PeerStateReply.getDefaultInstance();
        }
    }
}
