package io.stanchion.raftsm.ratis;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.command.CommandCursor;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.ImportPhase;
import io.stanchion.raftsm.model.LinkAssignment;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.MachineTotals;
import io.stanchion.raftsm.model.ReplicaEvent;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish;
import io.stanchion.raftsm.model.Sessions;
import io.stanchion.raftsm.model.row.Digest;
import io.stanchion.raftsm.model.view.StateQueries;
import io.stanchion.raftsm.store.Checkpoint;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.RunStore;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StreamReader;
import io.stanchion.raftsm.store.Throttle;
import io.stanchion.raftsm.store.TierReader;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The machine with its store, while one database is open. Owned by the apply thread; other threads may {@link #query}. */
final class Replica {
    private static final Logger log = LoggerFactory.getLogger(Replica.class);

    /** The approximate bytes that Ratis adds to an entry. Also the size of an entry without a command. */
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private final Store store;
    private final MachineState state;
    private final RoleListener role;
    private final LogRetention retention;
    private final Runnable snapshotDue;

    /** Held while an entry changes the model. */
    private final Lock changing;

    private final ChangeFeed feed;

    private volatile MachineTotals totals;
    private volatile long offloadedBytes;
    private volatile long clockNanos;
    private volatile long foundedNanos;
    private volatile int featureLevel;
    private volatile ImportPhase importPhase;
    private volatile long changes;
    private volatile boolean isSnapshotDue;

    /** Whether Ratis has not been asked yet for the snapshot that is due. */
    private volatile boolean isSnapshotUnasked;

    private volatile boolean isBroken;

    /**
     * @param effects for the leader, in order
     * @param events for this node, in order, without those that {@link #apply} has reported itself
     */
    record Applied(ByteString reply, List<Effect> effects, List<ReplicaEvent> events) {}

    /** Measures the commands of one entry, so that their gateway can throttle an account whose commands are slow, or a stream whose republishing is behind. */
    private final class CommandTimer implements BatchApplier.Timing {
        private final BatchReply.Builder times = BatchReply.newBuilder();
        private long begunNanos = System.nanoTime();
        private int seenEvents;

        @Override
        public void onApplied() {
            long now = System.nanoTime();
            times.addApplyMicros((int) TimeUnit.NANOSECONDS.toMicros(now - begunNanos));
            begunNanos = now;
            int pauseMicros = 0;
            for (List<ReplicaEvent> events = state.streams().events(); seenEvents < events.size(); seenEvents++) {
                if (events.get(seenEvents) instanceof MessagesToRepublish stored) {
                    pauseMicros = role.republishPauseMicros(stored.streamId());
                }
            }
            if (pauseMicros > 0) {
                while (times.getPauseMicrosCount() < times.getApplyMicrosCount() - 1) {
                    times.addPauseMicros(0);
                }
                times.addPauseMicros(pauseMicros);
            }
        }

        /** Protobuf merges concatenated messages. */
        @Override
        public ByteString addTo(ByteString reply) {
            ByteString timed = reply.concat(times.build().toByteString());
            times.clear();
            return timed;
        }
    }

    /**
     * @param isStopping whether the node stops; then write errors are logged and not reported as faults
     * @param mayDeliver whether no other node leads, as far as this one knows; then more messages stay in memory for a while
     */
    Replica(ReplicaSetup setup, BooleanSupplier isStopping, BooleanSupplier mayDeliver) throws IOException {
        store = Store.open(
                setup.directory(),
                setup.store(),
                setup.encryption(),
                failure -> onWriteFailure(setup.role(), isStopping.getAsBoolean(), failure));
        store.runs().keepForDelivery(mayDeliver);
        state = store.machine();
        role = setup.role();
        changing = store.changing();
        feed = new ChangeFeed(state, changing, position().index());
        totals = state.totals();
        offloadedBytes = state.offloadedBytes();
        clockNanos = state.clockNanos();
        foundedNanos = state.origin().foundedNanos();
        featureLevel = state.featureLevel();
        importPhase = state.importPhase();
        retention = new LogRetention(
                setup.log(), setup.nanoTime(), setup.isDiskLow(), position().index());
        snapshotDue = setup.snapshotDue();
    }

    private static void onWriteFailure(RoleListener role, boolean isStopping, Throwable failure) {
        if (CorruptionClassifier.isCorruption(failure)) {
            role.onCorruption("the database can't be written: " + CorruptionClassifier.reason(failure), failure);
        } else if (isStopping) {
            log.info("the database could not be written while the node stops: {}", failure.toString());
        } else {
            role.onFault("the database can't be written", failure);
        }
    }

    LogPosition position() {
        return store.position();
    }

    CommandCursor newCursor(LogEntryProto entry, List<RefusalMark> marks) {
        return new CommandCursor(entry.getTerm(), entry.getIndex(), marks, state);
    }

    /** @param content of the entry, unencrypted */
    Applied apply(LogEntryProto entry, ByteString content, CommandCursor cursor) {
        BatchApplier.Result result = change(entry.getTerm(), entry.getIndex(), parse(content), content.size(), cursor);
        for (ReplicaEvent event : state.streams().events()) {
            if (event instanceof MessagesToRepublish) {
                role.onReplicaEvent(event); // before the store drops the data that this entry has deleted
            }
        }
        store.applied(state, new LogPosition(entry.getTerm(), entry.getIndex()), content.size());
        feed.onReadable(entry.getIndex());
        totals = state.totals();
        offloadedBytes = state.offloadedBytes();
        clockNanos = state.clockNanos();
        foundedNanos = state.origin().foundedNanos();
        featureLevel = state.featureLevel();
        importPhase = state.importPhase();
        count(entry.getIndex(), content.size());
        changes = state.comparison().changes();
        return new Applied(result.reply(), result.effects(), drainEvents());
    }

    private List<ReplicaEvent> drainEvents() {
        List<ReplicaEvent> ofDigests = state.comparison().drain();
        List<ReplicaEvent> ofStreams = state.streams().drainEvents();
        return ofStreams.isEmpty()
                ? ofDigests
                : Stream.concat(ofStreams.stream(), ofDigests.stream())
                        .filter(event -> !(event instanceof MessagesToRepublish))
                        .toList();
    }

    private BatchApplier.Result change(long term, long index, Batch batch, int bytes, CommandCursor cursor) {
        changing.lock();
        try {
            feed.onChanged(index);
            BatchApplier.Result result = BatchApplier.apply(term, index, batch, state, cursor, new CommandTimer());
            store.takeRuns(state, bytes);
            return result;
        } finally {
            changing.unlock();
        }
    }

    /** Runs a query on the model, and blocks apply meanwhile. May be called from any thread. */
    <T> T query(Function<StateQueries, T> query) {
        changing.lock();
        try {
            return query.apply(new StateQueries(state));
        } finally {
            changing.unlock();
        }
    }

    private static Batch parse(ByteString content) {
        try {
            return ProposedBatchBuffer.parse(content);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the log holds something that is not a batch", e);
        }
    }

    /** Notes an entry without a command. Its position counts too, because the log may only be deleted up to the flushed position. */
    void skip(LogPosition position) {
        store.skipped(position);
        changing.lock();
        try {
            feed.onChanged(position.index());
        } finally {
            changing.unlock();
        }
        feed.onReadable(position.index());
        count(position.index(), 0);
    }

    private void count(long index, int bytes) {
        retention.applied(index, bytes + ENTRY_OVERHEAD_BYTES);
        boolean isFlushDue = retention.tryFlush();
        if (retention.tryRequestSnapshot()) {
            isSnapshotDue = true;
            isSnapshotUnasked = true;
            // Most of the work is done beforehand, so that the snapshot itself stops the apply thread for a moment
            // only.
            isFlushDue = true;
        }
        if (isFlushDue) {
            store.flushInBackground(this::onFlushed);
        }
    }

    /**
     * One flush may stand for several that were asked for, so it does not matter which of them was for a snapshot. If no snapshot is taken, the
     * flushes that follow do not ask for it again: {@link LogRetention} decides when that is due.
     */
    private void onFlushed() {
        if (isSnapshotUnasked) {
            isSnapshotUnasked = false;
            snapshotDue.run();
        }
    }

    boolean isSnapshotDue() {
        return isSnapshotDue;
    }

    /** Flushes the database, and returns the position that is now on disk. */
    LogPosition flush() throws IOException {
        store.flush(state);
        retention.snapshotTaken();
        isSnapshotDue = false;
        return store.position();
    }

    /**
     * Returns the index up to which the log may be purged, after a {@link #flush}.
     *
     * @param followers the last index that each follower has confirmed
     */
    long releaseLog(Supplier<long[]> followers) {
        // Offloaded messages count, because their stubs and their index may be most of a checkpoint.
        long index = retention.release(
                store.oldestOpenCheckpoint(), followers, Store.storedBytes(state) + state.offloadedBytes());
        if (index > store.position().index()) {
            throw new IllegalStateException(
                    "the log must not be cut at " + index + ": the database is at " + store.position());
        }
        return index;
    }

    void scrub(Throttle throttle) throws InterruptedException {
        store.scrub(throttle);
    }

    Checkpoint newCheckpoint() throws IOException {
        return store.newCheckpoint();
    }

    Checkpoint newBackupCheckpoint() throws IOException {
        return store.newBackupCheckpoint();
    }

    /** After the last entry that was applied. May be called from any thread. */
    MachineTotals totals() {
        return totals;
    }

    /** Takes no lock, so that a node reports its status even while apply hangs. May be called from any thread. */
    long foundedNanos() {
        return foundedNanos;
    }

    /** After the last entry that was applied. May be called from any thread. */
    ImportPhase importPhase() {
        return importPhase;
    }

    /** The log's clock after the last entry that was applied. May be called from any thread. */
    long clockNanos() {
        return clockNanos;
    }

    /** After the last entry that was applied. May be called from any thread. */
    int featureLevel() {
        return featureLevel;
    }

    ChangeFeed feed() {
        return feed;
    }

    /** May be called from any thread. */
    long offloadedBytes() {
        return offloadedBytes;
    }

    TierReader tiers() {
        return store.tiers();
    }

    StreamReader streams() {
        return store.streams();
    }

    RunStore runs() {
        return store.runs();
    }

    /** May be called from any thread. */
    List<LinkAssignment> linkAssignments() {
        return state.linkAssignments().all();
    }

    Sessions sessions() {
        return state.sessionTable();
    }

    /** Grows with every entry that may have changed state that the digest covers. May be called from any thread. */
    long changes() {
        return changes;
    }

    Digest digest() {
        return state.digest();
    }

    /** The machine is in an unknown state: nothing of it may be written any more. */
    void markFailed() {
        isBroken = true;
    }

    /** The database is about to be replaced; nothing needs to be written. */
    void abandon() {
        store.close();
    }

    void close() throws IOException {
        if (isBroken) {
            log.warn("closing the database without what was applied last; the log has it");
            store.close();
        } else {
            store.close(state);
        }
    }
}
