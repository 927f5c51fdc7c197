package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.config.ElectionTimeouts;
import io.stanchion.node.config.ScrubConfig;
import io.stanchion.node.peer.NodeStats;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.raft.BatchSettings;
import io.stanchion.node.raft.BatchingProposer;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.raft.RaftSettings;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.Scrubber;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.ReplicaEvent;
import io.stanchion.raftsm.model.row.Digest;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.LogBudget;
import io.stanchion.raftsm.ratis.ReplicaSetup;
import io.stanchion.raftsm.ratis.RoleListener;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.raftsm.ratis.WallClocks;
import io.stanchion.raftsm.store.Checkpoint;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The Raft side of one node: all that is real, but the other nodes are asked by a call instead of over the peer port. */
final class TestMember implements RoleListener, VoterAdmission.Peers, GroupRole, MembershipMonitor.Events {
    /** Long enough that a busy machine causes no election. */
    static final ElectionTimeouts ELECTIONS = new ElectionTimeouts(2_000, 4_000, 300);

    private static final NodeStats CAUGHT_UP = new NodeStats(0, 0, 0, false, false);
    private static final long TOGETHER_SECONDS_MAX = 60;
    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    /** Checkpoints that this node has pulled. */
    final AtomicInteger pulls = new AtomicInteger();

    /** How often this node has noticed that it was removed. */
    final AtomicInteger removals = new AtomicInteger();

    final List<String> faults = new CopyOnWriteArrayList<>();

    /** What other nodes have reported about themselves, by node ID. */
    final Map<String, NodeStats> peerStats = new ConcurrentHashMap<>();

    /** What the others have told this node; as in a node, for as long as it runs. */
    private PeerWatermarks book;

    private final RaftSettings settings;
    private final Path directory;
    private final LogBudget budget;
    private final Map<String, TestMember> group;
    private volatile boolean running;
    private volatile DataDirectory data;
    private StanchionStateMachine machine;
    private RaftNode raft;
    private BatchingProposer log;
    private volatile VoterAdmission membership;
    private volatile PeerAddresses known;

    /** The applied index when the last write began. While it is still the applied index, an entry is on its way. Guarded by this. */
    private long appliedBeforeWrite = -1;

    /** The state of a replica after the entry with that index. */
    record AppliedState(long index, long messages, Digest digest) {}

    /** @param group of running members, by node ID */
    TestMember(RaftSettings settings, Path directory, LogBudget budget, Map<String, TestMember> group) {
        this.settings = settings;
        this.directory = directory;
        this.budget = budget;
        this.group = group;
    }

    /** Ratis keeps the metrics of all servers in a JVM under their group and node IDs, so groups that run side by side need their own. */
    static String newClusterId() {
        return "cluster-" + CLUSTERS.incrementAndGet();
    }

    void start() throws IOException, InterruptedException {
        String id = settings.nodeId();
        data = openDirectory();
        book = new PeerWatermarks(data);
        known = new PeerAddresses(id, settings.voters(), places -> {});
        machine = new StanchionStateMachine(new ReplicaSetup(
                directory,
                StoreSettings.defaults(),
                budget,
                Encryption.off(),
                () -> WallClocks.ofSingleNode(Instant.now()),
                System::nanoTime,
                this,
                new StaleCheckpointGuard(this::pull, this, data, this),
                () -> false,
                () -> raft.takeSnapshot()));
        raft = new RaftNode(
                settings,
                data,
                machine,
                other -> peerStats.getOrDefault(other, CAUGHT_UP),
                PeerTls.OFF,
                MemoryPlan.ofWholeHeap());
        log = new BatchingProposer(
                id, data, BatchSettings.DEFAULTS, raft, System::nanoTime, this::onFault, new LimitCounters());
        running = true;
        group.put(id, this);
        try {
            log.start();
            DataDirectory own = data; // this node may be started again before the watch of this start ends
            membership = new VoterAdmission(
                    own, self(), known, this, () -> !running || data != own, Duration.ofSeconds(10), List.of());
            raft.start(membership.mayVote(), loss -> onCorruption(loss.getMessage(), loss));
            membership.complete(this);
            attend(membership);
        } catch (IOException | InterruptedException | RuntimeException e) {
            String corruption = CorruptDataException.reasonIn(e);
            if (!corruption.isEmpty()) {
                data.markForQuarantine(corruption);
            }
            stop();
            throw e;
        }
    }

    /** This member must be stopped. */
    DataDirectory openDirectory() throws IOException {
        return DataDirectory.open(directory, settings.clusterId(), id(), Encryption.off(), System.currentTimeMillis());
    }

    /** This member must be stopped. */
    void corruptDatabase() throws IOException {
        Files.writeString(directory.resolve("db").resolve("CURRENT"), "no manifest");
    }

    private void attend(VoterAdmission started) {
        new Thread(() -> {
                    try {
                        started.monitorMembers(this, this);
                    } catch (IOException e) {
                        faults.add(e.toString());
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                })
                .start();
    }

    /** Runs, and waits to be added to the group. */
    boolean isWaiting() {
        return waitsFor("no member of the cluster yet");
    }

    boolean waitsFor(String what) {
        VoterAdmission present = membership;
        return present != null && present.waitingFor().contains(what);
    }

    GroupMember self() {
        return settings.self();
    }

    /** As the group knows it, or is to know it. */
    GroupMember named() {
        return self().withRaftId(data.raftId());
    }

    void stop() throws IOException {
        if (running) {
            running = false;
            group.remove(settings.nodeId());
            log.close();
            raft.close();
            data.close();
        }
    }

    /** What a member does. */
    @FunctionalInterface
    interface Step {
        void on(TestMember member) throws IOException, InterruptedException;
    }

    /** All of them at the same time; returns when all are done. */
    static void together(List<TestMember> members, Step step) {
        CompletableFuture.allOf(members.stream()
                        .map(member ->
                                CompletableFuture.runAsync(() -> member.take(step), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .orTimeout(TOGETHER_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    void take(Step step) {
        try {
            step.on(this);
        } catch (IOException e) {
            throw new IllegalStateException("node " + id(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts, and returns the corruption that keeps it from running. */
    String corruptionAtStart() {
        Throwable failure = catchThrowable(this::start);
        assertThat(failure).as("a start on corrupt data").isNotNull();
        return CorruptDataException.reasonIn(failure);
    }

    /** The same member with another directory. */
    TestMember movedTo(Path other) {
        return new TestMember(settings, other, budget, group);
    }

    /** The same member with the same directory at another address. */
    TestMember at(GroupMember place) {
        List<GroupMember> voters = settings.voters().stream()
                .map(voter -> voter.nodeId().equals(id()) ? place : voter)
                .toList();
        return with(voters, settings.elections());
    }

    /** The same member with other election timeouts: the shortest one of a group wins the election. */
    TestMember electing(long minMillis, long maxMillis) {
        return with(settings.voters(), new ElectionTimeouts(minMillis, maxMillis, minMillis));
    }

    private TestMember with(List<GroupMember> voters, ElectionTimeouts elections) {
        RaftSettings other = new RaftSettings(
                settings.clusterId(), settings.nodeId(), settings.bindHost(), voters, settings.isLasting(), elections);
        return new TestMember(other, directory, budget, group);
    }

    Path directory() {
        return directory;
    }

    void loseEverything() throws IOException {
        TestDirectories.delete(directory);
    }

    void loseLog() throws IOException {
        TestDirectories.delete(directory.resolve("raft"));
    }

    String id() {
        return settings.nodeId();
    }

    RaftNode raft() {
        return raft;
    }

    BatchingProposer log() {
        return log;
    }

    StanchionStateMachine machine() {
        return machine;
    }

    /** Empty while an entry is being applied. The next entry waits in {@link #beforeWrite} until this returns. No snapshot may be under way. */
    synchronized Optional<AppliedState> appliedState() {
        long index = machine.appliedIndex();
        if (index == appliedBeforeWrite) {
            return Optional.empty();
        }
        return Optional.of(new AppliedState(index, machine.view().totals().messages(), machine.digest()));
    }

    /** What a reading of all its data finds. */
    String scrub() throws InterruptedException {
        return new Scrubber(data, machine, new ScrubConfig(0, 0), corruption -> {}).round(bytes -> {});
    }

    /** That the other one runs with the present incarnation, and has reached this entry of the log. */
    boolean hasHeardFrom(TestMember other, long index) throws IOException {
        Watermark heard = book.exchange(other.id(), other.data.directoryId(), Watermark.getDefaultInstance());
        return heard.getIncarnation() >= other.data.incarnation() && heard.getIndex() >= index;
    }

    // What the other nodes answer

    private TestMember reach(String nodeId) throws IOException {
        TestMember other = group.get(nodeId);
        if (!known.all().contains(nodeId)) {
            throw new IOException(nodeId + " is not among the peers");
        }
        if (other == null) {
            throw new IOException(nodeId + " is down");
        }
        return other;
    }

    @Override
    public PeerStateReply peerState(String nodeId, String directoryId) throws IOException {
        TestMember other = reach(nodeId);
        return PeerStateReply.newBuilder()
                .setKnown(other.data.remember(id(), directoryId))
                .setDirectoryId(other.data.directoryId())
                .setLeader(other.raft.leader())
                .addAllMembers(
                        other.raft.members().stream().map(GroupMember::toProto).toList())
                .setCommitted(other.raft.isGroupCommitted())
                .setLog(other.raft.logReport())
                .build();
    }

    @Override
    public PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark own) throws IOException {
        TestMember other = reach(nodeId);
        PeerStateReply.Builder reply =
                peerState(nodeId, directoryId).toBuilder().setWatermark(other.book.exchange(id(), directoryId, own));
        other.raft.matched(id()).ifPresent(reply::setMatched);
        return reply.build();
    }

    @Override
    public void removeVoter(String leader) throws IOException {
        new RaftAdmin(reach(leader).raft).removeVoter(id());
    }

    @Override
    public void addVoter(String leader, String raftId, boolean moved) throws IOException {
        RaftAdmin leading = new RaftAdmin(reach(leader).raft);
        GroupMember named = self().withRaftId(raftId);
        if (moved) {
            leading.move(named);
        } else {
            leading.add(named);
        }
    }

    private LogPosition pull(String nodeId, long atLeastIndex, Path target) throws IOException {
        pulls.incrementAndGet();
        try (Checkpoint checkpoint = reach(nodeId).machine.newCheckpoint()) {
            for (Path file : checkpoint.files()) {
                Files.copy(file, target.resolve(file.getFileName().toString()));
            }
            return checkpoint.position();
        }
    }

    // What its own log says

    @Override
    public void onOpened(long index, boolean isInstalled) throws IOException {
        raft.compareWithLog(index, isInstalled);
    }

    @Override
    public void stepDownIfMoved() {
        new RaftAdmin(raft).stepDownIfMoved(self());
    }

    @Override
    public long term() {
        return raft.term();
    }

    @Override
    public long committed() {
        return raft.committed();
    }

    @Override
    public boolean isMember() {
        return raft.members().stream().anyMatch(member -> member.nodeId().equals(id()));
    }

    @Override
    public void onQuarantineRequired(String reason) {
        faults.add(reason);
    }

    @Override
    public void onRemoved() {
        removals.incrementAndGet();
    }

    @Override
    public void onRestartRequired(String reason) {
        take(TestMember::stop);
        take(TestMember::start);
    }

    @Override
    public boolean hasLeader() {
        return raft.isRunning() && !raft.leader().isEmpty();
    }

    // What the machine says

    @Override
    public void onCommitted(LogPosition entry) {
        data.marks().commit(entry);
    }

    @Override
    public synchronized void beforeWrite() {
        appliedBeforeWrite = machine.appliedIndex();
    }

    @Override
    public void onLeaderReady(long term) {
        log.onLeaderChanged();
    }

    @Override
    public void onEffects(long term, List<Effect> effects) {
        // nobody subscribes here
    }

    @Override
    public void onNotLeader() {
        // no term to close
    }

    @Override
    public void onLeaderChanged(String leaderNodeId) {
        log.onLeaderChanged();
    }

    @Override
    public void onReplicaEvent(ReplicaEvent replicaEvent) {}

    @Override
    public void onCorruption(String what, Throwable cause) {
        onFault(what, cause);
    }

    @Override
    public void onMembersChanged() {
        known.follow(raft.members());
    }

    @Override
    public void onFault(String what, Throwable cause) {
        faults.add(what + ": " + cause);
    }
}
