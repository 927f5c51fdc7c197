package io.stanchion.node.cluster;

import io.stanchion.node.raft.LogReports;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once a second, while this node runs, whether the other members lack a report. Owned by the thread that calls {@link #monitor}.
 *
 * <p>It serves three purposes. Every node learns of every other node, so that a node that loses its log later finds a peer that remembers
 * it. Every node reports its term and committed index. And this node notices that it was removed, or that the others have its old address:
 * both may never reach its own log.
 */
final class MembershipMonitor {
    private static final Logger log = LoggerFactory.getLogger(MembershipMonitor.class);
    private static final long ROUND_MILLIS = 1_000;
    private static final int LEADERLESS_ROUNDS = 3;
    private static final int LEADERLESS_ROUNDS_IN_DOUBT = 30;

    private final DataDirectory data;
    private final GroupMember self;
    private final PeerAddresses others;
    private final BooleanSupplier stopped;
    private final DataLossDetector rollbackDetector;
    private final PeerProbe peerProbe;
    private final Consumer<String> progress;

    /** What {@link #monitor} reports. It returns after a removal, and when the node must restart. */
    interface Events {
        /** A peer that did not answer at the start has shown that this node has lost data. Repeated while the condition lasts. */
        void onQuarantineRequired(String reason);

        /** This node was removed from the cluster. */
        void onRemoved();

        /** This node must restart: it has moved, or must ask the other nodes about their logs again. */
        void onRestartRequired(String reason);
    }

    /**
     * @param self this node, as configured
     * @param progress receives what this node waits for, in a few words, and an empty text if it does not wait
     */
    MembershipMonitor(
            DataDirectory data,
            GroupMember self,
            PeerAddresses others,
            BooleanSupplier stopped,
            DataLossDetector rollbackDetector,
            PeerProbe peerProbe,
            Consumer<String> progress) {
        this.data = data;
        this.self = self;
        this.others = others;
        this.stopped = stopped;
        this.rollbackDetector = rollbackDetector;
        this.peerProbe = peerProbe;
        this.progress = progress;
    }

    /** Exchanges reports until the node stops. Blocks. */
    void monitor(GroupRole role, Events events) throws IOException, InterruptedException {
        try {
            attendUntilStopped(role, events);
        } catch (IOException e) {
            if (!stopped.getAsBoolean()) {
                throw e;
            }
        }
    }

    private void attendUntilStopped(GroupRole role, Events events) throws IOException, InterruptedException {
        int leaderless = 0;
        long term = 0;
        long committed = -1;
        while (!stopped.getAsBoolean()) {
            for (String other : others.members()) {
                if (!data.knows(other)) {
                    peerProbe.ask(other);
                }
                if (term > 0 && committed >= 0) {
                    reportWatermark(other, term, committed, role, events);
                }
            }
            if (role.term() > term) {
                term = data.log().syncTerm();
            }
            committed = role.committed();
            if (role.hasLeader()) {
                leaderless = 0;
                progress.accept("");
                role.stepDownIfMoved();
            } else if (++leaderless >= LEADERLESS_ROUNDS && wasRemovedOrMoved(peerProbe.askLeader(), events)) {
                return;
            } else if (isVoteFloorOutOfReach(leaderless)) {
                events.onRestartRequired("no node with the entries that this node may have lost was elected");
                return;
            }
            TimeUnit.MILLISECONDS.sleep(ROUND_MILLIS);
        }
    }

    /** The nodes that reach the floor may have died, or be cut off from a majority. The next start takes the floor from the remaining nodes. */
    private boolean isVoteFloorOutOfReach(int leaderlessRounds) throws DataDirectoryException {
        if (leaderlessRounds < LEADERLESS_ROUNDS || data.marks().doubt().isEmpty()) {
            return false;
        }
        for (String other : others.members()) {
            PeerStateReply reply = peerProbe.ask(other);
            if (reply != null && LogReports.isElectable(reply.getLog(), data.marks())) {
                return leaderlessRounds >= LEADERLESS_ROUNDS_IN_DOUBT;
            }
        }
        return true;
    }

    private void reportWatermark(String other, long term, long committed, GroupRole role, Events events) {
        try {
            rollbackDetector.reportWatermark(other, term, committed, role.isDiskShort(), System.nanoTime());
        } catch (CorruptDataException e) {
            events.onQuarantineRequired(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Checks whether this node was removed or has moved.
     *
     * @param leaders the leader's answer, while the Raft log of this node has no leader; null if no leader answered
     * @return whether monitoring ends
     */
    private boolean wasRemovedOrMoved(@Nullable PeerStateReply leaders, Events events) throws DataDirectoryException {
        if (leaders == null) {
            return false;
        }
        if (peerProbe.excludesSelf(leaders)) {
            if (!leaders.getCommitted()) {
                return false;
            }
            noteRemoval();
            events.onRemoved();
            return true;
        }
        Optional<GroupMember> elsewhere = leaders.getMembersList().stream()
                .map(GroupMember::of)
                .filter(member -> member.nodeId().equals(self.nodeId()) && !member.hasSameAddress(self))
                .findFirst();
        if (elsewhere.isEmpty()) {
            return false;
        }
        if (!elsewhere.get().raftId().equals(data.raftId())) {
            progress.accept("another node with this node_id has its place in the cluster, at " + elsewhere.get()
                    + "; stop one of the two");
            return false;
        }
        data.move(self.toString());
        events.onRestartRequired("the cluster looks for this node at " + elsewhere.get() + ", and it is " + self);
        return true;
    }

    void noteRemoval() throws DataDirectoryException {
        data.enter(DataDirectory.Stage.REMOVED);
        log.warn("this node was removed from the cluster; its data stays in {}", data.root());
    }
}
