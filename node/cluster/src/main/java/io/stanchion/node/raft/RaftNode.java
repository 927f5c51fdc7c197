package io.stanchion.node.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.peer.NodeStats;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.correction.RaftServerCloser;
import io.stanchion.raftsm.correction.SnapshotRequests;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.RaftPeerIds;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.raftsm.transport.NettyRpcType;
import io.stanchion.raftsm.transport.TransportSettings;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Ratis server of this node, for one group. Thread-safe, except {@link #submit}. */
public final class RaftNode implements BatchSubmitter, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RaftNode.class);
    private static final long ADMIN_MILLIS = 10_000;

    /**
     * A follower that has not answered the leader for this long does not count as live, unless heartbeats are configured to be less
     * frequent.
     */
    public static final long SILENT_MILLIS = 1_000;

    private final RaftSettings settings;
    private final MemoryPlan memory;
    private final DataDirectory data;
    private final StanchionStateMachine machine;
    private final Function<String, NodeStats> peerStats;
    private final PeerTls tls;
    private final RaftGroupId groupId;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final ReplicaReadiness readiness;
    private final AddressBook addresses = new AddressBook();
    private final AtomicLong leadershipTransfers = new AtomicLong();
    private volatile Supplier<Runnable> handoverPreparation = () -> () -> {};
    private volatile boolean wasStarted;
    private volatile @Nullable RaftServer server;
    private volatile RaftServer.@Nullable Division division;

    /**
     * @param stats returns the latest measurements of a node, given its ID
     * @param tls refuses connections from anything but nodes of this cluster
     */
    public RaftNode(
            RaftSettings settings,
            DataDirectory data,
            StanchionStateMachine machine,
            Function<String, NodeStats> stats,
            PeerTls tls,
            MemoryPlan memory) {
        this.settings = settings;
        this.peerStats = stats;
        this.tls = tls;
        this.memory = memory;
        this.data = data;
        this.machine = machine;
        this.readiness = new ReplicaReadiness(machine::appliedIndex);
        this.groupId = RaftGroupId.valueOf(RaftPeerIds.groupId(settings.clusterId()));
    }

    /**
     * Starts the Ratis server. Blocks until it runs; there may be no leader yet.
     *
     * @param withVoters false for a node that must not vote before the leader has added it: it starts with an empty list of voters
     * @param onLoss called if a leader lacks entries that this node knows to be committed
     */
    public void start(boolean withVoters, Consumer<LostCommitsException> onLoss) throws IOException {
        refuseIfTaken(settings.bindHost(), settings.listenPort());
        String raftId = data.raftId(); // Membership may have changed it
        List<RaftPeer> voters = withVoters
                ? settings.voters().stream()
                        .map(voter -> named(voter, raftId))
                        .map(GroupMember::toRaft)
                        .toList()
                : List.of();
        RaftProperties properties = RatisProperties.of(settings, machine.logBudget(), data.raft());
        TransportSettings transport = tls.forRaft(settings.bindHost(), settings.listenPort(), memory)
                .guardedBy(new LostCommitGuard(data.marks(), data.refusedCommands(), onLoss));
        if (settings.isLasting()) {
            data.log().storeMarks();
        }
        data.log().closePastTerms();
        data.refusedCommands().load(data.marks().committed().index());
        wasStarted = true;
        RaftServer built = RaftServer.newBuilder()
                .setParameters(NettyRpcType.use(properties, transport.with(addresses::relocate)))
                .setServerId(RaftPeerId.valueOf(raftId))
                .setGroup(RaftGroup.valueOf(groupId, voters))
                .setStateMachine(machine)
                .setProperties(properties)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        server = built;
        try {
            built.start();
        } catch (CompletionException e) { // Ratis opens the state machine on another thread
            if (e.getCause() instanceof IOException refusal) {
                throw refusal;
            }
            throw e;
        }
        division = built.getDivision(groupId);
    }

    /** Ratis requires this node to be listed among the voters under its current peer ID. */
    private GroupMember named(GroupMember voter, String raftId) {
        return voter.nodeId().equals(settings.nodeId()) ? voter.withRaftId(raftId) : voter;
    }

    /** Checks that the opened database was built from this log. A node that starts without data has nothing to check. */
    public void compareWithLog(long position, boolean isInstalled) throws CorruptDataException {
        RaftLogStartupCheck.LogRange logRange = data.log().atStart().orElse(null);
        if (division == null && logRange != null && !logRange.isNothing()) {
            RaftLogStartupCheck.compare(logRange, position, isInstalled);
        }
    }

    /** Checks the port first, because Ratis exits the JVM if the port is taken. */
    private static void refuseIfTaken(String host, int port) throws IOException {
        if (port == TransportSettings.NO_PORT) {
            return;
        }
        try (ServerSocket free = new ServerSocket()) {
            free.setReuseAddress(true);
            free.bind(new InetSocketAddress(host, port));
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen for the Raft log on " + host + ":" + port
                            + ": the port is taken or the address is not of this machine; choose another with raft_port",
                    e);
        }
    }

    // Appending

    /** {@inheritDoc} Must be called by one thread, because the order of calls is the order of entries. Blocks while Ratis' queue is full. */
    @Override
    public CompletableFuture<Answer> submit(ByteString batch) {
        RaftServer present = server;
        RaftServer.Division running = division;
        if (present == null || running == null) {
            return unavailable("starting or stopping");
        }
        RaftPeerId leader = running.getInfo().getLeaderId();
        if (leader == null) {
            return unavailable("no leader");
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(leader)
                .setGroupId(groupId)
                .setCallId(callIds.incrementAndGet()) // also for a retry, which may be merged with other batches
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(batch.asReadOnlyByteBuffer())))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            return NettyRpcType.submit(present, request).handle(RaftNode::answer);
        } catch (IOException | RuntimeException e) {
            return unavailable(String.valueOf(e));
        }
    }

    private static CompletableFuture<Answer> unavailable(String reason) {
        return CompletableFuture.completedFuture(new Answer.Unavailable(reason));
    }

    private static Answer answer(@Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (reply == null) {
            return new Answer.Unavailable(String.valueOf(failure));
        }
        if (reply.getStateMachineException() != null) {
            return new Answer.Rejected(
                    String.valueOf(reply.getStateMachineException().getMessage()));
        }
        if (!reply.isSuccess()) {
            return new Answer.Unavailable(String.valueOf(reply.getException()));
        }
        try {
            return new Answer.Applied(
                    BatchReply.parseFrom(reply.getMessage().getContent().asReadOnlyByteBuffer()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the machine's reply is not one", e);
        }
    }

    // State

    public boolean isLeader() {
        RaftServer.Division running = division;
        return running != null && running.getInfo().isLeader();
    }

    /** Whether this node leads and has applied all entries of earlier terms. */
    public boolean isLeaderReady() {
        RaftServer.Division running = division;
        return running != null && running.getInfo().isLeaderReady();
    }

    /**
     * Whether this node leads, and a majority has answered within three quarters of the shortest election timeout. After a pause of this
     * process, those answers may be stale; see {@link #heldLeaseAt}.
     */
    public boolean isHeardByMajority() {
        long withinMillis = settings.elections().minMillis() * 3 / 4;
        RaftServer.Division running = division;
        RoleInfoProto role = running == null ? null : running.getInfo().getRoleInfoProto();
        if (role == null || !role.hasLeaderInfo()) {
            return false;
        }
        List<ServerRpcProto> followers = role.getLeaderInfo().getFollowerInfoList();
        long heard = followers.stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() <= withinMillis)
                .count();
        return 2 * (heard + 1) > followers.size() + 1;
    }

    /** Whether this node leads, and no other can have been elected by the given {@link System#nanoTime}, except by a transfer. */
    public boolean heldLeaseAt(long nanos) {
        long leaseNanos = TimeUnit.MILLISECONDS.toNanos(settings.elections().minMillis()) * 3 / 4;
        RaftServer.Division running = division;
        return running != null && isLeader() && NettyRpcType.isConfirmedAfter(running, nanos - leaseNanos);
    }

    /** If this node leads, the followers learn the commit index without the usual delay. Returns at once. */
    public void announceCommit() {
        RaftServer.Division running = division;
        if (running != null) {
            NettyRpcType.announceCommit(running.getRaftServer());
        }
    }

    /** Whether there is a leader that hears a majority, as far as this node knows. Without one, nothing can be stored. */
    public boolean canStore() {
        return isLeader() ? isHeardByMajority() : knowsLeader();
    }

    @Override
    public boolean knowsLeader() {
        return !leader().isEmpty();
    }

    /** Node ID of the leader; empty if none is known. */
    public String leader() {
        RaftServer.Division running = division;
        RaftPeerId leader = running == null ? null : running.getInfo().getLeaderId();
        return leader == null ? "" : RaftPeerIds.nodeId(leader);
    }

    /** Leader, Follower or Candidate. */
    public String role() {
        RaftServer.Division running = division;
        if (running == null
                || running.getInfo().isFollower()
                || running.getInfo().isListener()) {
            return "Follower";
        }
        return running.getInfo().isLeader() ? "Leader" : "Candidate";
    }

    /** Whether {@link #start} has succeeded, and shutdown has not begun. */
    public boolean isStarted() {
        return division != null;
    }

    public boolean isRunning() {
        RaftServer.Division running = division;
        return running != null && running.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
    }

    /** Why this replica cannot serve clients, in a few words; empty if it can. */
    public String notReadyReason() {
        RaftServer.Division running = division;
        return running == null ? "starting" : readiness.notReadyReason(running);
    }

    /** Whether this replica has had everything that was committed when this node started. Only {@link #notReadyReason} finds that out. */
    public boolean hasCaughtUp() {
        return readiness.hasCaughtUp();
    }

    /** Number of entries that this node knows to be committed and has not applied yet. */
    public long entriesBehind() {
        RaftServer.Division running = division;
        return running == null ? 0 : readiness.entriesBehind(running);
    }

    /** The last entry that a follower has acknowledged; empty if this node does not lead. */
    public Optional<Watermark> matched(String nodeId) {
        RaftServer.Division running = division;
        RoleInfoProto role = running == null ? null : running.getInfo().getRoleInfoProto();
        if (running == null || role == null || !role.hasLeaderInfo()) {
            return Optional.empty();
        }
        long[] matches = running.getInfo().getFollowerMatchIndices();
        List<ServerRpcProto> followers =
                role.getLeaderInfo().getFollowerInfoList(); // the match indices have the same order
        if (matches == null) { // it has just lost the leadership
            return Optional.empty();
        }
        for (int i = 0; i < followers.size() && followers.size() == matches.length; i++) {
            if (RaftPeerIds.nodeId(followers.get(i).getId()).equals(nodeId) && matches[i] >= 0) {
                return Optional.of(Watermark.newBuilder()
                        .setTerm(role.getLeaderInfo().getTerm())
                        .setIndex(matches[i])
                        .build());
            }
        }
        return Optional.empty();
    }

    /** What this node tells the other nodes about its log. */
    public LogReport logReport() throws IOException {
        RaftServer.Division running = division;
        if (running == null || running.getInfo().getLifeCycleState().isClosingOrClosed()) {
            return wasStarted ? LogReport.getDefaultInstance() : LogReports.beforeStart(data);
        }
        return LogReports.whileRunning(running, this::isHeardByMajority, data.marks());
    }

    /** The highest term that this node has seen; 0 before the start. */
    public long term() {
        RaftServer.Division running = division;
        return running == null ? 0 : running.getInfo().getCurrentTerm();
    }

    /** Index of the last entry that is committed and on this node's disk, as far as this node knows; -1 if there is none. */
    public long committed() {
        RaftServer.Division running = division;
        return running == null
                ? -1
                : Math.min(
                        running.getRaftLog().getLastCommittedIndex(),
                        running.getRaftLog().getFlushIndex());
    }

    public long appliedIndex() {
        return machine.appliedIndex();
    }

    /** The members according to the log; empty while the log lists none. */
    public List<GroupMember> members() {
        RaftServer.Division running = division;
        if (running == null || running.getRaftConf().getLogEntryIndex() < 0) {
            return List.of();
        }
        return running.getRaftConf().getCurrentPeers().stream()
                .map(addresses::locate)
                .sorted(Comparator.comparing(GroupMember::nodeId))
                .toList();
    }

    public AddressBook addresses() {
        return addresses;
    }

    /** Whether this node knows that the list in {@link #members} is committed. */
    public boolean isGroupCommitted() {
        RaftServer.Division running = division;
        if (running == null) {
            return false;
        }
        RaftConfiguration group = running.getRaftConf();
        return group.getLogEntryIndex() >= 0
                && group.getLogEntryIndex() <= running.getRaftLog().getLastCommittedIndex()
                && group.getPreviousPeers().isEmpty(); // otherwise a change of members is only half done
    }

    // Administration

    /** Makes Ratis take a snapshot and delete the log before it. Returns at once. */
    public void takeSnapshot() {
        try {
            var unused = ask((running, origin) -> SnapshotRequests.send(
                            running,
                            SnapshotManagementRequest.newCreate(
                                    origin.client(), origin.server(), origin.group(), origin.callId(), ADMIN_MILLIS, 1),
                            machine::isSnapshotDue))
                    .whenComplete(this::onSnapshotReply);
        } catch (IOException | RuntimeException e) {
            log.debug("no snapshot was taken", e);
        }
    }

    private void onSnapshotReply(@Nullable RaftClientReply reply, @Nullable Throwable failure) {
        Throwable problem = reply == null ? JavaUtils.unwrapCompletionException(failure) : reply.getException();
        if (problem instanceof TimeoutIOException) {
            log.debug("a request for a snapshot has timed out, and none is due any more");
        } else if (problem instanceof ServerNotReadyException) {
            log.debug("no snapshot was taken: this node is catching up to join the group");
        } else if (problem != null) {
            log.warn("no snapshot was taken: {}", problem.toString());
        }
    }

    public String nodeId() {
        return settings.nodeId();
    }

    /** Sends a request to this node's own server. */
    public CompletableFuture<RaftClientReply> ask(AdminCall call) throws IOException {
        RaftServer present = server;
        if (present == null) {
            throw new IOException("this node is stopping");
        }
        return call.send(present, new AdminCall.Origin(clientId, present.getId(), groupId, callIds.incrementAndGet()));
    }

    /** An administrative request to the Ratis server, such as a change of members. */
    @FunctionalInterface
    public interface AdminCall {
        /** The fields that every request needs. */
        record Origin(ClientId client, RaftPeerId server, RaftGroupId group, long callId) {}

        CompletableFuture<RaftClientReply> send(RaftServer server, Origin origin) throws IOException;
    }

    /** @param preparation runs before each planned end of this node's leadership, and may block. Its result undoes it */
    public void beforeHandover(Supplier<Runnable> preparation) {
        handoverPreparation = preparation;
    }

    /** Returns what to run if this node remains the leader after all. */
    public Runnable prepareHandover() {
        return handoverPreparation.get();
    }

    public void onLeadershipTransferred() {
        leadershipTransfers.incrementAndGet();
    }

    /** How often this node has transferred leadership. */
    public long leadershipTransfers() {
        return leadershipTransfers.get();
    }

    /** A follower that has not answered for longer counts as silent. An idle leader sends two heartbeats per minimum election timeout. */
    public long silentMillis() {
        return Math.max(SILENT_MILLIS, electionMillisMax());
    }

    /** By how much the configured election timeouts are multiplied, because elections have repeated; normally 1. Leases do not grow with it. */
    public int electionBackoff() {
        RaftServer present = server;
        return present == null ? 1 : NettyRpcType.electionBackoff(present);
    }

    /** The longest election timeout at present. */
    public long electionMillisMax() {
        return settings.elections().maxMillis() * electionBackoff();
    }

    public NodeStats statsOf(String nodeId) {
        return peerStats.apply(nodeId);
    }

    /** Null before the start and after shutdown. */
    public RaftServer.@Nullable Division division() {
        return division;
    }

    /**
     * Closes this node in a process that exits right afterwards. Returns as soon as all applied state is on disk, without waiting for the
     * rest of Ratis to stop. The Raft log needs no clean shutdown, because each entry is on disk before it is acknowledged.
     */
    public void closeForExit() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Threads.startDaemon("raft-end", () -> {
            try {
                close();
            } catch (IOException | RuntimeException e) {
                log.warn("closing the Raft server failed", e);
            } finally {
                ended.complete(null);
            }
        });
        CompletableFuture.anyOf(ended, machine.closed()).join();
        data.marks().close();
    }

    @Override
    public void close() throws IOException {
        machine.onStopping();
        division = null;
        RaftServer present = server;
        if (present == null) {
            return;
        }
        server = null;
        RaftServerCloser.close(present);
    }
}
