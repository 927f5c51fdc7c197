package io.stanchion.raftsm.ratis;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.command.ApplyException;
import io.stanchion.raftsm.command.CommandCursor;
import io.stanchion.raftsm.correction.FollowerSafetyGuard;
import io.stanchion.raftsm.model.ReplicaEvent;
import io.stanchion.raftsm.model.Sessions;
import io.stanchion.raftsm.model.row.Digest;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.raftsm.model.version.NewerVersionException;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.raftsm.store.Checkpoint;
import io.stanchion.raftsm.store.CheckpointStaging;
import io.stanchion.raftsm.store.FetchStats;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StreamReader;
import io.stanchion.raftsm.store.Throttle;
import io.stanchion.raftsm.store.TierReader;
import io.stanchion.thread.ThreadOwner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine of one group. Entries come on its updater thread (the apply thread), one after the other;
 * notifications come on any.
 *
 * <p>A refusal is a reply. Everything else that goes wrong in apply is thrown, after the listener was notified: Ratis
 * closes the division then. A future completed exceptionally would be logged and forgotten, and this replica would
 * diverge from the others.
 */
public final class StanchionStateMachine extends BaseStateMachine {
    private static final Logger log = LoggerFactory.getLogger(StanchionStateMachine.class);

    private static final long NOT_LEADING = -1;

    private final ReplicaSetup setup;
    private final CheckpointStaging area;
    private final CheckpointDownloader downloader;
    private final LogClock clock;
    private final EntryCipher cipher;
    private final PurgedSegmentReclaimer purged = new PurgedSegmentReclaimer();
    private final ThreadOwner applyThread = new ThreadOwner();

    /** Null until Ratis initializes this, and while a checkpoint is swapped in. Replaced by the apply thread only. */
    private volatile @Nullable Replica replica;

    private final ReplicaView view = new ReplicaReader(() -> replica);

    private volatile @Nullable SnapshotInfo latestSnapshot;
    private volatile @Nullable RaftGroupMemberId memberId;
    private volatile @Nullable RaftConfigurationFile configurationFile;

    private final DurationMeter applyDurations = new DurationMeter();
    private volatile long leadingTerm = NOT_LEADING;

    /**
     * Whether Ratis has reported another leader. If so, applied entries have recent timestamps, not ones from before
     * this process started. This node also delivers nothing then, so it keeps fewer messages in memory.
     */
    private volatile boolean isAnotherLeading;

    private volatile boolean isStopping;
    private volatile @Nullable RemoteStorage tieredStorage;

    private final Lock closeLock = new ReentrantLock();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Set between the leader-ready notification of Ratis and the next notification, which contains the term. Owned by the apply thread. */
    private boolean isLeaderReady;

    public StanchionStateMachine(ReplicaSetup setup) {
        this.setup = setup;
        area = Store.checkpointStaging(setup.directory(), setup.encryption());
        downloader = new CheckpointDownloader(area, setup.checkpoints(), setup.role());
        cipher = new EntryCipher(setup.encryption());
        clock = new LogClock(setup.clock(), setup.nanoTime(), log::warn);
    }

    // Lifecycle

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        memberId = RaftGroupMemberId.valueOf(server.getId(), groupId);
        Path current = storage.getStorageDir().getCurrentDir().toPath();
        configurationFile = new RaftConfigurationFile(current);
        purged.start(current);
        getLifeCycle().startAndTransition(this::open, IOException.class);
    }

    private void open() throws IOException {
        Replica opened;
        try {
            opened = new Replica(setup, () -> isStopping, () -> !isAnotherLeading);
        } catch (DecryptionException | NewerVersionException e) {
            throw new IOException(e.getMessage(), e);
        }
        LogPosition position = opened.position();
        try {
            setup.role().onOpened(position.index(), position.index() == area.lastAccepted());
            setup.role().onCommitted(position);
        } catch (IOException | UncheckedIOException e) {
            opened.abandon();
            throw e;
        }
        setLastAppliedTermIndex(TermIndex.valueOf(position.term(), position.index()));
        latestSnapshot = DatabaseSnapshot.at(position);
        opened.runs().fetchFrom(tieredStorage);
        replica = opened;
        clock.observe(opened.clockNanos(), /* isRecent= */ false);
        setup.role().onReplicaEvent(new ReplicaEvent.Opened());
        setup.role().onApplied();
        log.info("opened the database at term {} index {}", position.term(), position.index());
    }

    /** Called under Ratis' lock while the apply thread may still be busy: the database is left to {@link #reinitialize}. */
    @Override
    public void pause() {
        if (getLifeCycleState() == LifeCycle.State.RUNNING) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    /** Replaces the database with a downloaded checkpoint. On the apply thread. */
    @Override
    public void reinitialize() throws IOException {
        assert applyThread.isCurrent();
        try {
            Replica old = replica;
            replica = null;
            if (old != null) {
                old.abandon();
            }
            getLifeCycle().startAndTransition(this::open, IOException.class);
        } catch (IOException | RuntimeException | Error e) {
            setup.role().onFault("the pulled checkpoint can't be opened", e);
            throw e;
        }
    }

    /** After a fault, the apply thread and the thread that closes the server may both call this. */
    @Override
    public void close() throws IOException {
        closeLock.lock();
        try (purged) {
            downloader.close();
            Replica old = replica;
            replica = null;
            if (old != null) {
                old.close();
            }
            getLifeCycle().checkStateAndClose();
        } finally {
            closeLock.unlock();
            closed.complete(null);
        }
    }

    /** Completes when this is closed: everything that was applied is on disk, or the log has it. Any thread. */
    public CompletableFuture<Void> closed() {
        return closed.copy();
    }

    // The log

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        TransactionContext.Builder transaction =
                TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
        try {
            ProposedBatchBuffer proposal =
                    new ProposedBatchBuffer(request.getMessage().getContent(), cipher).validated();
            return transaction
                    .setLogData(proposal.logged())
                    .setStateMachineContext(proposal)
                    .build();
        } catch (IOException e) {
            // Ratis puts this exception into its reply. A thrown one would look like a broken connection.
            return transaction.build().setException(e);
        }
    }

    /**
     * Called in log order, under Ratis' locks, and as soon as the entries of earlier terms are applied: that may be a
     * moment before the apply thread reaches {@link #lead}.
     */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        setup.role().beforeWrite();
        if (transaction.getStateMachineContext() instanceof ProposedBatchBuffer proposal) {
            clock.begin(appliedClockNanos());
            proposal.stamp(clock.now());
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        assert applyThread.isCurrent();
        LogEntryProto entry = transaction.getLogEntry();
        if (entry.getIndex() <= getLastAppliedTermIndex().getIndex()) {
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        try {
            setup.role().beforeWrite();
            setup.role().onCommitted(new LogPosition(entry.getTerm(), entry.getIndex()));
            Replica.Applied applied = apply(entry, content(transaction));
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            setup.role().onApplied();
            if (leadingTerm == NOT_LEADING) {
                clock.observe(appliedClockNanos(), isAnotherLeading);
            }
            if (leadingTerm == entry.getTerm() && !applied.effects().isEmpty()) {
                setup.role().onEffects(entry.getTerm(), applied.effects());
            }
            return CompletableFuture.completedFuture(Message.valueOf(RatisBytes.toRatis(applied.reply())));
        } catch (DecryptionException e) {
            fault("entry " + entry.getIndex() + " of term " + entry.getTerm() + " " + e.getMessage(), e);
            throw e;
        } catch (ApplyException e) {
            fault("can't apply " + e.getMessage(), e);
            throw e;
        } catch (NewerVersionException e) {
            fault(String.valueOf(e.getMessage()), e);
            throw e;
        } catch (RuntimeException | Error e) {
            fault("can't apply entry " + entry.getIndex() + " of term " + entry.getTerm(), e);
            throw e;
        }
    }

    private Replica.Applied apply(LogEntryProto entry, ByteString content) {
        Replica running = running();
        CommandCursor cursor = running.newCursor(entry, setup.role().refusalMarks());
        try {
            long begin = System.nanoTime();
            Replica.Applied applied = running.apply(entry, content, cursor);
            applyDurations.add(System.nanoTime() - begin);
            // first the events: an applied index promises that this node listens on the subjects of its streams
            applied.events().forEach(setup.role()::onReplicaEvent);
            return applied;
        } catch (DecryptionException | NewerVersionException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            throw cursor.failure(e);
        }
    }

    private ByteString content(TransactionContext transaction) {
        return transaction.getStateMachineContext() instanceof ProposedBatchBuffer proposal
                ? proposal.entry() // this node leads and has it in memory
                : cipher.read(RatisBytes.fromRatis(
                        transaction.getLogEntry().getStateMachineLogEntry().getLogData()));
    }

    /** An entry without a command is applied: a configuration, or metadata. On the apply thread. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        assert applyThread.isCurrent();
        if (index <= getLastAppliedTermIndex().getIndex()) {
            return;
        }
        try {
            LogPosition position = new LogPosition(term, index);
            setup.role().onCommitted(position);
            running().skip(position);
            updateLastAppliedTermIndex(term, index);
            setup.role().onApplied();
            if (isLeaderReady) {
                isLeaderReady = false;
                lead(term);
            }
        } catch (RuntimeException | Error e) {
            fault("can't advance to entry " + index + " of term " + term, e);
            throw e;
        }
    }

    private void fault(String what, Throwable cause) {
        Replica broken = replica;
        if (broken != null) {
            broken.markFailed();
        }
        if (CorruptionClassifier.isCorruption(cause)) {
            setup.role().onCorruption(what + ": " + CorruptionClassifier.reason(cause), cause);
        } else {
            setup.role().onFault(what, cause);
        }
    }

    private Replica running() {
        Replica running = replica;
        if (running == null) {
            throw new IllegalStateException("the database is not open");
        }
        return running;
    }

    // Snapshots

    /**
     * Flushes all applied entries, and returns the index up to which Ratis may purge the log. That index is below the
     * flushed position, so that a node that was briefly down can catch up from the log. On the apply thread.
     */
    @Override
    public long takeSnapshot() throws IOException {
        assert applyThread.isCurrent();
        try {
            Replica running = running();
            latestSnapshot = DatabaseSnapshot.at(running.flush());
            long index = running.releaseLog(
                    () -> LogRetentionLease.matchIndexes(getServer().join(), getGroupId()));
            purged.beforePurge(index);
            return index;
        } catch (IOException | RuntimeException | Error e) {
            fault("can't take a snapshot", e);
            throw e;
        }
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latestSnapshot;
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstInLog) {
        if (firstInLog.getTerm() == FollowerSafetyGuard.CONTINUATION_TERM) {
            return CompletableFuture.completedFuture(null); // no snapshot
        }
        String leader =
                RaftPeerIds.nodeId(role.getFollowerInfo().getLeaderInfo().getId());
        if (leader.isEmpty() || leader.equals(RaftPeerIds.nodeId(role.getSelf()))) {
            return CompletableFuture.failedFuture(new IOException("no leader to pull a checkpoint from"));
        }
        return downloader
                .pull(leader, firstInLog.getIndex() - 1)
                .thenApply(position -> TermIndex.valueOf(position.term(), position.index()));
    }

    // Role

    @Override
    public void notifyLeaderReady() {
        assert applyThread.isCurrent();
        isLeaderReady = true;
    }

    private void lead(long term) {
        leadingTerm = term;
        clock.begin(appliedClockNanos());
        setup.role().onLeaderReady(term);
        if (!stillLeads(term)) {
            // Leadership was lost already, and Ratis may have reported that before leadingTerm was set.
            leadingTerm = NOT_LEADING;
            clock.end();
            setup.role().onNotLeader();
        }
    }

    private boolean stillLeads(long term) {
        try {
            DivisionInfo info = getServer().join().getDivision(getGroupId()).getInfo();
            return info.isLeader() && info.getCurrentTerm() == term;
        } catch (IOException e) {
            return false; // the division is gone
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        leadingTerm = NOT_LEADING;
        clock.end();
        setup.role().onNotLeader();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, @Nullable RaftPeerId leader) {
        isAnotherLeading = leader != null && !leader.equals(member.getPeerId());
        if (member.getPeerId().equals(leader)) {
            setup.role().onElected();
        }
        setup.role().onLeaderChanged(leader == null ? "" : RaftPeerIds.nodeId(leader));
    }

    /** Ratis has just written its configuration file: on the apply thread, or on the thread that has received a snapshot. */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build();

        try {
            Objects.requireNonNull(configurationFile).write(entry);
        } catch (IOException e) {
            log.warn("could not add a checksum to {}: {}", RaftConfigurationFile.NAME, e.toString());
        }
        setup.role().onMembersChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        if (!isStopping) {
            setup.role().onFault("the Raft log can't be written", cause);
        }
    }

    // For the rest of the node, on any thread

    /**
     * The node stops. From now on, write errors of the Raft log and of the database are not reported as faults. When a start is interrupted,
     * Ratis continues it for a moment, and the directory may be deleted by then. Entries that are missing in the database are still in the log.
     */
    public void onStopping() {
        isStopping = true;
    }

    /** Returns an empty message: a linearizable read only waits until this replica has applied the read index. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** The sessions, as far as this replica has applied. Only the lookups that say so may be called from any thread. */
    public Sessions sessions() {
        Replica running = replica;
        return running == null ? new Sessions() : running.sessions();
    }

    /** The log clock in Unix nanoseconds, valid while this node leads. Entry timestamps and ack deadlines use this clock. */
    public long logClockNanos() {
        return clock.now();
    }

    public LogClock clock() {
        return clock;
    }

    /** The feature level of the cluster, as far as this replica has applied. The current level may be higher, never lower. */
    public int featureLevel() {
        Replica running = replica;
        return running == null ? FeatureLevel.FIRST : running.featureLevel();
    }

    /** The timestamp of the last applied entry, in Unix nanoseconds. Any thread. */
    public long appliedClockNanos() {
        Replica running = replica;
        return running == null ? 0 : running.clockNanos();
    }

    /** What this replica holds, as far as it has applied. */
    public ReplicaView view() {
        return view;
    }

    /** Reads this replica's messages, of whatever database it has at that time. */
    public MessageReader messages() {
        return new ReplicaMessages();
    }

    /** Sets where offloaded messages are read from. Call it before the start, and close the storage after the end. */
    public void fetchFrom(RemoteStorage storage) {
        tieredStorage = storage;
    }

    public FetchStats fetchStats() {
        Replica open = replica;
        return open == null ? FetchStats.NONE : open.runs().fetchStats();
    }

    /** The streams of the database that is open now. */
    public StreamReader streams() {
        return running().streams();
    }

    /** The size of the messages that are in object storage. Takes no lock. */
    public long offloadedBytes() {
        Replica running = replica;
        return running == null ? 0 : running.offloadedBytes();
    }

    /** The tiers of the database that is open now; null while none is. */
    public @Nullable TierReader tiers() {
        Replica running = replica;
        return running == null ? null : running.tiers();
    }

    /** The changes of the database that is open now. A leader keeps its database for the whole term. */
    public ChangeFeed feed() {
        return running().feed();
    }

    /** Grows with every entry that may have changed state that the digest covers, as long as the same database is open. */
    public long changes() {
        Replica running = replica;
        return running == null ? 0 : running.changes();
    }

    /** The Raft log index of the last applied entry. */
    public long appliedIndex() {
        return getLastAppliedTermIndex().getIndex();
    }

    /** The time spent in applying entries. */
    public DurationMeter applyDurations() {
        return applyDurations;
    }

    /** The fsyncs of this member's log; another meter before Ratis has opened it. */
    public DurationMeter syncDurations() {
        return RaftMeters.syncsOf(String.valueOf(memberId));
    }

    public LogBudget logBudget() {
        return setup.log();
    }

    /** Whether enough was applied since the last snapshot to take another one. */
    public boolean isSnapshotDue() {
        Replica running = replica;
        return running != null && running.isSnapshotDue();
    }

    /** A copy of this replica's database for another node. */
    public Checkpoint newCheckpoint() throws IOException {
        return running().newCheckpoint();
    }

    /** A copy of this replica's database for a backup. */
    public Checkpoint newBackupCheckpoint() throws IOException {
        return running().newBackupCheckpoint();
    }

    /** Reads this replica's whole database to detect corruption. Blocks, at the rate that the throttle allows. */
    public void scrub(Throttle throttle) throws InterruptedException {
        running().scrub(throttle);
    }

    /** Equal on all replicas that have applied the same entries. Must not be called during apply, or while a snapshot is taken or installed. */
    public Digest digest() {
        return running().digest();
    }

    /** A snapshot for Ratis is the database itself, up to the last entry that is on disk. It has no files that Ratis should know. */
    private record DatabaseSnapshot(TermIndex termIndex) implements SnapshotInfo {
        /** Null if nothing is on disk. */
        static @Nullable DatabaseSnapshot at(LogPosition position) {
            return position.equals(LogPosition.NONE)
                    ? null
                    : new DatabaseSnapshot(TermIndex.valueOf(position.term(), position.index()));
        }

        @Override
        public TermIndex getTermIndex() {
            return termIndex;
        }

        @Override
        public List<FileInfo> getFiles() {
            return List.of();
        }
    }

    /** Reads the messages of the database that is open at the time of each call. An installed checkpoint replaces the database. */
    private final class ReplicaMessages implements MessageReader {

        @Override
        public void read(long channelId, long first, long last, Sink sink) {
            running().runs().read(channelId, first, last, sink);
        }

        @Override
        public long lastInMemory(long channelId, long first, long last) {
            return running().runs().lastInMemory(channelId, first, last);
        }

        @Override
        public void preload(long channelId, long first, long last) {
            running().runs().preload(channelId, first, last);
        }

        /** Without tiered storage, the delivery thread does not pay for this lookup. */
        @Override
        public void requireFetched(long channelId, long sequence) {
            if (tieredStorage != null) {
                running().runs().requireFetched(channelId, sequence);
            }
        }

        @Override
        public long fetchWaitMillis(long channelId, long first, long last) {
            Replica open = replica;
            return open == null ? 0 : open.runs().fetchWaitMillis(channelId, first, last);
        }
    }
}
