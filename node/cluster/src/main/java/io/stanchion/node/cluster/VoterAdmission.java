package io.stanchion.node.cluster;

import io.stanchion.node.cluster.discovery.Discovery;
import io.stanchion.node.cluster.discovery.FoundingRule;
import io.stanchion.node.raft.LogReports;
import io.stanchion.node.storage.CommittedConfiguration;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.ForcedConfiguration;
import io.stanchion.node.storage.QuarantineDirectory;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at each start whether this node may vote.
 *
 * <p>A member that has lost its log must not vote. It no longer knows its votes and entries, so it could help to elect a leader that lacks
 * acknowledged messages. Such a node takes three steps: it asks the leader to remove it from the group, it starts without data, and it asks
 * the leader to add it again. Ratis makes it a voter only when its log has caught up.
 *
 * <p>A node that was never a member also starts without a vote. It waits until an operator adds it with {@code stanchion cluster add}. With
 * auto configuration it asks the leader itself, see {@link AutoJoin}.
 */
public final class VoterAdmission {
    private static final Logger log = LoggerFactory.getLogger(VoterAdmission.class);

    /** How long a start waits for silent nodes where a majority is enough. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String LOG_IS_LOST = "waiting for a leader to add this node again, its log is lost";
    private static final String MOVED = "waiting for a leader to record this node's new address";
    private static final String STOPPED_WAITING = "stopped while waiting for a leader";

    private final DataDirectory data;
    private final GroupMember self;
    private final PeerAddresses others;
    private final Peers peers;
    private final BooleanSupplier stopped;
    private final DataLossDetector rollbackDetector;
    private final long timeoutNanos;
    private final List<String> foundsWithout;
    private final EncryptionKeyCheck keys;
    private final PeerProbe peerProbe;
    private final MembershipMonitor monitor;

    /** Null if the configuration lists the peers. */
    private final @Nullable AutoJoin autoJoin;

    private volatile String waitingFor = "";

    /** The questions that this node asks other nodes. Every call blocks, with a timeout. */
    public interface Peers {
        PeerStateReply peerState(String nodeId, String directoryId) throws IOException;

        /** Reports this node's term and committed index to another node. Returns the values that the other node remembered before. */
        default PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark own) throws IOException {
            return PeerStateReply.getDefaultInstance();
        }

        /** A number that changes with each start of another node; 0 if it is unknown. */
        default long processOf(String nodeId) {
            return 0;
        }

        /** Asks the leader to remove this node from the voters. */
        void removeVoter(String leader) throws IOException;

        /**
         * Asks the leader to add this node to the group, at its present address and with this peer ID.
         *
         * @param moved whether the node replaces its own former entry, which has another address
         */
        void addVoter(String leader, String raftId, boolean moved) throws IOException;
    }

    /**
     * @param self this node, as configured
     * @param stopped whether to give up waiting
     * @param timeout how long to wait for silent nodes where a majority is enough
     * @param foundsWithout the nodes that need not answer before a cluster is founded
     */
    public VoterAdmission(
            DataDirectory data,
            GroupMember self,
            PeerAddresses others,
            Peers peers,
            BooleanSupplier stopped,
            Duration timeout,
            List<String> foundsWithout) {
        this(data, self, others, peers, stopped, timeout, foundsWithout, null);
    }

    /** For a node that uses auto configuration if the discovery is on. */
    public VoterAdmission(
            DataDirectory data,
            GroupMember self,
            PeerAddresses others,
            Peers peers,
            BooleanSupplier stopped,
            Discovery discovery) {
        this(
                data,
                self,
                others,
                discovery.isOn() ? new SameGroupPeers(peers, discovery::groupId) : peers,
                stopped,
                TIMEOUT,
                discovery.foundsWithout(),
                discovery.isOn() ? discovery : null);
    }

    private VoterAdmission(
            DataDirectory data,
            GroupMember self,
            PeerAddresses others,
            Peers peers,
            BooleanSupplier stopped,
            Duration timeout,
            List<String> foundsWithout,
            @Nullable Discovery discovery) {
        this.autoJoin = discovery == null ? null : new AutoJoin(discovery, data, stopped, this::waitFor);
        this.timeoutNanos = timeout.toNanos();
        this.foundsWithout = foundsWithout;
        this.data = data;
        this.self = self;
        this.others = others;
        this.peers = peers;
        this.stopped = stopped;
        this.rollbackDetector = new DataLossDetector(data, others, peers, stopped, timeout);
        this.keys = new EncryptionKeyCheck(data);
        this.peerProbe = new PeerProbe(data, others, peers, stopped, keys);
        this.monitor = new MembershipMonitor(data, self, others, stopped, rollbackDetector, peerProbe, this::waitFor);
    }

    /**
     * Whether this node is not a member at present: it waits to be added, waits to be added again, or was removed. Its replica does not run
     * before the leader starts to send it the log, so a replica that does not run is no fault here. Any thread.
     */
    public boolean isNonMember() {
        return switch (data.stage()) {
            case JOINING, REJOINING, MOVING, REMOVED -> true;
            default -> false;
        };
    }

    /** Whether this node was never a member and waits for an operator to add it. Any thread. */
    boolean waitsToBeAdded() {
        return data.stage() == DataDirectory.Stage.JOINING;
    }

    /** This node, with its peer ID. Any thread. */
    GroupMember localMember() {
        return self.withRaftId(data.raftId());
    }

    /** The members according to other nodes, for a node whose own log does not list them. Any thread. */
    List<GroupMember> reportedMembers() {
        return others.reportedMembers();
    }

    /** Another node, as far as this node knows it. Any thread. */
    Optional<GroupMember> addressOf(String nodeId) {
        return others.addresses().stream()
                .filter(node -> node.nodeId().equals(nodeId))
                .findFirst();
    }

    /** Why this node copies its data from the other nodes; empty if it does not. Any thread. */
    String rebuildReason() {
        String quarantineReason = data.quarantineReason();
        return quarantineReason.isEmpty() && data.stage() == DataDirectory.Stage.REJOINING
                ? data.lastReason()
                : quarantineReason;
    }

    /** What the start is waiting for, in a few words; empty if it is not waiting. Any thread. */
    String waitingFor() {
        return waitingFor;
    }

    /**
     * Decides whether this node starts as a voter. Blocks until enough other nodes have answered. If the log is lost, it also blocks until
     * the leader has removed this node from the group.
     *
     * @throws RemovedNodeException if the cluster has removed this node
     * @throws DataDirectoryException if the log is lost and there is no other node to copy the data from
     */
    public boolean mayVote() throws IOException, InterruptedException {
        if (data.stage() == DataDirectory.Stage.REMOVED) {
            throw new RemovedNodeException(data.root());
        }
        CommittedConfiguration.adoptStaged(data);
        followLog();
        if (autoJoin == null) {
            refuseStandalone();
        } else if (!autoJoin.hasCluster()) {
            return autoJoin.search();
        } else if (others.all().isEmpty() && !isNonMember()) {
            autoJoin.resumeAlone();
        }
        if (!data.quarantineReason().isEmpty()) {
            leaveWithoutData();
            return false;
        }
        if (data.stage() == DataDirectory.Stage.REJOINING) {
            beginAnew();
            return false;
        }
        if (data.stage() == DataDirectory.Stage.JOINING) {
            waitToBeAdded();
            return false;
        }
        boolean wasMember = data.stage() == DataDirectory.Stage.MEMBER || data.stage() == DataDirectory.Stage.MOVING;
        if (wasMember && !foundsWithout.isEmpty()) {
            log.warn("remove bootstrap_without: after a loss of disks, it would found a second cluster");
        }
        if (data.hasLog()) {
            rebuildIfRequested();
            RaftLogStartupCheck.LogRange logRange = data.log().inspect();
            if (!wasMember || !logRange.isNothing() || RaftLogStartupCheck.hasMetadata(data.raft())) {
                if (!rollbackDetector.compare(logRange, idsInLog(), this::waitFor)) {
                    throw removed();
                }
                return data.stage() != DataDirectory.Stage.MOVING;
            }
        }
        return mayVoteWithoutLog(wasMember);
    }

    private boolean mayVoteWithoutLog(boolean wasMember) throws IOException, InterruptedException {
        if (others.all().isEmpty()) {
            if (wasMember) {
                throw new DataDirectoryException(
                        "data directory " + data.root() + " has lost its Raft log, and there is"
                                + " no other node to get it from; restore the directory, or empty it to start without the data");
            }
            return true;
        }
        if (wasMember && isRemovedAccordingToLeader()) {
            throw removed(); // rejoining would undo the operator's removal
        }
        PriorMembership priorMembership = wasMember ? PriorMembership.MEMBER : priorMembership();
        switch (priorMembership) {
            case MEMBER -> {
                log.warn("the Raft log of this node is gone; it does not vote until it has rejoined the cluster");
                beginAnew();
            }
            case AWAITED -> beginAnew(); // the cluster was restored from a backup, and this node copies the data
            case NON_MEMBER -> data.join(self.toString());
            case NONE -> log.debug("no other node knows of a cluster with this one");
        }
        return priorMembership == PriorMembership.NONE;
    }

    private void rebuildIfRequested() throws IOException {
        ForcedConfiguration forced = new ForcedConfiguration(data);
        if (forced.takeRequest()) {
            log.warn("rebuilding the cluster: this node is its only member until the others have joined");
            RaftLogStartupCheck.LogRange logRange = data.log().inspect();
            forced.append(localMember(), logRange, VoteFloor.unusedTerm(logRange.term()));
            followLog();
        }
    }

    /** Waits for a leader. A deposed leader may still have an outdated list of members, so one answer without this node is not enough. */
    private boolean isRemovedAccordingToLeader() throws DataDirectoryException, InterruptedException {
        int leftOut = 0;
        while (leftOut <= DataLossDetector.ROUNDS_LEFT_OUT) {
            PeerStateReply leaders = peerProbe.askLeader();
            if (leaders != null && (leaders.getAwaited() || !peerProbe.excludesSelf(leaders))) {
                return false;
            }
            if (stopped.getAsBoolean()) {
                throw new InterruptedException(STOPPED_WAITING);
            }
            leftOut = leaders != null && leaders.getCommitted() ? leftOut + 1 : 0;
            waitFor(LOG_IS_LOST);
            TimeUnit.MILLISECONDS.sleep(PeerProbe.RETRY_MILLIS);
        }
        return true;
    }

    private RemovedNodeException removed() throws DataDirectoryException {
        monitor.noteRemoval();
        return new RemovedNodeException(data.root());
    }

    /** The configuration file may be older than the last change of members. Even an unusable log may still list the present ones. */
    private void followLog() {
        try {
            others.follow(data.members());
        } catch (IOException e) {
            log.debug("could not read the members from the Raft log: {}", e.getMessage());
        }
    }

    /** Without peers in the file this node would not open its peer port, and the other members could not reach it. */
    private void refuseStandalone() throws DataDirectoryException {
        if (others.inFile().isEmpty() && !others.all().isEmpty()) {
            throw new DataDirectoryException("data directory " + data.root() + " is of a member of a cluster with "
                    + String.join(
                            ", ",
                            others.addresses().stream()
                                    .map(GroupMember::toString)
                                    .toList())
                    + ", and the configuration names no other node; write the members into peers of its cluster block");
        }
    }

    private Set<String> idsInLog() throws IOException {
        return data.members().stream().map(GroupMember::nodeId).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Removes this node from the group before its data is quarantined. The leader can only remove it if the other members are a majority
     * without it, so its data is not needed any more. Until then the data stays untouched, because it may hold the only copy of something.
     */
    private void leaveWithoutData() throws IOException, InterruptedException {
        String reason = data.quarantineReason();
        if (others.all().isEmpty()) {
            throw new DataDirectoryException("data directory " + data.root() + " is corrupt (" + reason + ") and there"
                    + " is no other node to get it from; restore it from a copy, run \"stanchion recover salvage\","
                    + " or delete the file \""
                    + QuarantineDirectory.MARK
                    + "\" in it to start with the data as it is");
        }
        if (data.isQuarantinedTooOften()) {
            throw new DataDirectoryException("data directory " + data.root() + " is corrupt (" + reason + ") for the"
                    + " third time within an hour; replace the disk, or delete \""
                    + QuarantineDirectory.DIRECTORY_PREFIX
                    + "*\" in it to get the data from the other nodes once more");
        }
        log.error("the data of this node is not used: {}", reason);
        if (!peerProbe.retryUntilAccepted(
                peers::removeVoter,
                "waiting for a majority of the other nodes to do without this one, whose data in " + data.root()
                        + " can't be trusted (" + reason + ") and stays untouched until then; if they never will, see"
                        + " \"stanchion help recover\"",
                this::waitFor)) {
            throw new InterruptedException(STOPPED_WAITING);
        }
        data.quarantine(self.toString());
    }

    /**
     * Only members report their progress. If another node remembers a report of this directory, the directory was a member's and this is an
     * older copy of it. The others may have forgotten, so a directory in doubt needs a further check.
     */
    private void waitToBeAdded() throws IOException, InterruptedException {
        if (rollbackDetector.peersHaveWatermark()
                || (!data.marks().doubt().isEmpty() && rollbackDetector.mustRejoinInDoubt(peerProbe, this::waitFor))) {
            log.warn("this data directory predates this node's membership; the node must rejoin the cluster");
            beginAnew();
        } else if (autoJoin == null) { // discovery finds a node at a new address under its old peer ID
            data.join(self.toString());
        }
        data.log().clearForcedVote();
    }

    /** Leaves the group before the log is deleted, because an earlier attempt to rejoin may already have made this node a voter. */
    private void beginAnew() throws IOException, InterruptedException {
        data.rejoin(self.toString());
        if (!peerProbe.retryUntilAccepted(peers::removeVoter, LOG_IS_LOST, this::waitFor)) {
            throw new InterruptedException(STOPPED_WAITING);
        }
        data.deleteLog();
    }

    /**
     * Asks the configured nodes until one of them knows this node, or enough have answered that they do not. A new cluster needs all of them. If
     * one of them has a cluster already, the wait for the others times out.
     */
    private PriorMembership priorMembership() throws IOException, InterruptedException {
        int nodes = others.inFile().size() + 1;
        Set<String> absent = new TreeSet<>();
        boolean hasMetCluster = false;
        boolean isUnknownToCluster = false;
        long began = System.nanoTime();
        while (!stopped.getAsBoolean()) {
            // All of them in each round: a node that was empty may have got its disk back, or have founded the cluster.
            absent.addAll(others.inFile());
            for (String other : others.inFile()) {
                PeerStateReply reply = peerProbe.ask(other);
                if (reply == null) {
                    continue;
                } else if (reply.getAwaited()) {
                    return PriorMembership.AWAITED;
                } else if (peerProbe.excludesSelf(reply)) {
                    isUnknownToCluster = true;
                } else if (reply.getKnown()) {
                    return PriorMembership.MEMBER;
                }
                hasMetCluster |= reply.getMembersCount() > 0;
                if (reply.getMembersCount() > 0 || LogReports.hasNoEntries(reply.getLog())) {
                    absent.remove(other); // otherwise it has data, and names the members when it has started
                }
            }
            keys.requireMajorityKey(nodes);
            String awaited = hasMetCluster ? "" : FoundingRule.awaitedOf(absent, foundsWithout);
            if (!awaited.isEmpty()) {
                waitFor("waiting for " + awaited);
            } else if (!isUnknownToCluster && nodes - absent.size() <= nodes / 2) {
                waitFor("waiting for a majority: no answer from " + String.join(", ", absent));
            } else if (!absent.isEmpty() && System.nanoTime() - began < timeoutNanos) {
                waitFor("waiting a moment for " + String.join(", ", absent));
            } else {
                waitFor("");
                if (!hasMetCluster && !absent.isEmpty()) {
                    log.warn("beginning a new cluster without {}", String.join(", ", absent));
                    data.log().skipToTerm(VoteFloor.unusedTerm(0)); // in case they have data after all
                }
                return isUnknownToCluster ? PriorMembership.NON_MEMBER : PriorMembership.NONE;
            }
            TimeUnit.MILLISECONDS.sleep(PeerProbe.RETRY_MILLIS);
        }
        throw new InterruptedException("stopped while waiting for other nodes");
    }

    private void waitFor(String what) {
        if (!what.isEmpty() && !what.equals(waitingFor)) {
            log.info("{}", what);
        }
        waitingFor = what;
    }

    /**
     * Makes this node a member after its Raft server has started. A node that has lost its data or has moved asks the leader to add it; a
     * new node waits for an operator. Blocks until the node is a member.
     */
    public void complete(GroupRole role) throws IOException, InterruptedException {
        if (autoJoin != null && (data.stage() == DataDirectory.Stage.NEW || waitsToBeAdded())) {
            autoJoin.awaitMembers(() -> askToJoin(role));
        }
        switch (data.stage()) {
            case REJOINING -> {
                String reason = data.lastReason();
                String waiting =
                        reason.isEmpty() ? LOG_IS_LOST : "getting the data from the other nodes, because of " + reason;
                waitFor(waiting);
                if (!peerProbe.retryUntilAccepted(this::beAdmitted, waiting, this::waitFor)) {
                    return;
                }
                log.info("rejoined the cluster as a voter");
            }
            case MOVING -> {
                waitFor(MOVED);
                if (!peerProbe.retryUntilAccepted(this::beAdmitted, MOVED, this::waitFor)) {
                    return;
                }
                log.info("the cluster knows the new address of this node");
            }
            case JOINING -> {
                while (autoJoin == null && !isAdded(role)) {
                    if (stopped.getAsBoolean()) {
                        return;
                    }
                    waitFor("this node is no member of the cluster yet; add it with \"stanchion cluster add\"");
                    if (others.reportedMembers().isEmpty()) {
                        peerProbe.askLeader(); // there may have been no leader at the start, and admin commands query
                        // the members
                    }
                    TimeUnit.MILLISECONDS.sleep(PeerProbe.RETRY_MILLIS);
                }
                waitFor("");
                log.info("joined the cluster as a voter");
            }
            default -> {
                // already a member
            }
        }
        data.passComparison(); // before the stage: a member that never passed the comparison counts as an old copy
        data.enter(DataDirectory.Stage.MEMBER);
    }

    /**
     * Asks the leader whether this node is a member. The log of a joining node cannot tell: its early entries list former members, and its
     * last entries may not be committed.
     */
    private boolean isAdded(GroupRole role) throws IOException {
        if (role.leads()) {
            return true; // it was elected before it applied the entry that made it a member
        }
        PeerStateReply leaders = role.isMember() ? peerProbe.askLeader() : null;
        return leaders != null && leaders.getCommitted() && peerProbe.listsThisPeer(leaders);
    }

    /** Makes one attempt. Returns what this node waits for; empty if it is a member. */
    private String askToJoin(GroupRole role) throws IOException {
        if (!waitsToBeAdded() || isAdded(role)) {
            return "";
        }
        String refusal = peerProbe.refusalOf(this::beAdmitted);
        return "waiting for the leader to add this node" + (refusal == null || refusal.isEmpty() ? "" : "; " + refusal);
    }

    private void beAdmitted(String leader) throws IOException {
        peers.addVoter(leader, data.raftId(), data.stage() == DataDirectory.Stage.MOVING);
    }

    /** Monitors the members until the node stops, is removed or has moved; see {@link MembershipMonitor}. Blocks. */
    void monitorMembers(GroupRole role, MembershipMonitor.Events events) throws IOException, InterruptedException {
        monitor.monitor(role, events);
    }

    /** What the other nodes know about a node whose log is empty. */
    private enum PriorMembership {
        /** There is no cluster yet, or this is the first start of the node in a new cluster. */
        NONE,
        /** Another node has seen the node with a different data directory, so the node has lost that one. */
        MEMBER,
        /** There is a cluster, and the node is not a member. */
        NON_MEMBER,
        /** The cluster was restored from a backup, and the node is to become a member again. */
        AWAITED
    }

    /**
     * Ignores the answers of a second cluster. A member that has lost its disk may have founded one, under its old node ID and at its old
     * address. Its list of members lacks this node, which would then conclude that it was removed.
     *
     * @param groupId of this node's cluster; empty if the cluster was formed from a list of peers
     */
    private record SameGroupPeers(Peers peers, Supplier<String> groupId) implements Peers {
        @Override
        public PeerStateReply peerState(String nodeId, String directoryId) throws IOException {
            return checked(nodeId, peers.peerState(nodeId, directoryId));
        }

        @Override
        public PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark own) throws IOException {
            return checked(nodeId, peers.exchangeWatermark(nodeId, directoryId, own));
        }

        private PeerStateReply checked(String nodeId, PeerStateReply reply) throws IOException {
            if (!reply.getGroupId().isEmpty() && !reply.getGroupId().equals(groupId.get())) {
                throw new IOException("node " + nodeId + " belongs to another cluster");
            }
            return reply;
        }

        @Override
        public long processOf(String nodeId) {
            return peers.processOf(nodeId);
        }

        @Override
        public void removeVoter(String leader) throws IOException {
            peers.removeVoter(leader);
        }

        @Override
        public void addVoter(String leader, String raftId, boolean moved) throws IOException {
            peers.addVoter(leader, raftId, moved);
        }
    }
}
