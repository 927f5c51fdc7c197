package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.CorruptRowException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * The database of one replica: the materialized state of the log. Owned by the apply thread, except where a method says
 * otherwise.
 *
 * <p>After each entry the apply thread calls {@link #applied}. The messages can be read at once; the writer stores rows
 * and messages later, together with the log position. A crash loses everything that was not flushed, in all tables
 * alike, and the log is replayed from the stored position.
 */
public final class Store implements AutoCloseable {
    /** The text of libc for EIO. The launcher ensures an English locale. */
    private static final String BAD_SECTOR = "Input/output error";

    /** How RocksDB's messages begin when it fails to read. A failed write is treated differently. */
    private static final List<String> READING = List.of("While pread", "While reading");

    /** How RocksDB's message ends if a blob file was lost while the database is open. */
    private static final String MISSING_BLOB_FILE = ".blob: No such file or directory";

    /** The changes of the index that may wait for the writer, as a part of the limit for runs. */
    private static final int INDEX_PART = 4;

    /** Fair, so that readers are not starved by a continuous stream of entries. */
    private final ReentrantLock changing = new ReentrantLock(true);

    private final Database database;
    private final RunStore runs;
    private final MachineState machine;
    private final StreamReader streams;
    private final StoreWriter writer;
    private final CheckpointCreator checkpoints;
    private final SpaceReclaimer reclaimer;
    private final long unwrittenBytesMax;

    private LogPosition position;
    private List<PutRun> waiting = new ArrayList<>();
    private long waitingBytes;

    /** The bytes of the messages that were stored when the database was opened, and of all that were appended since. */
    private long appendedBytes;

    /** The size of the last batch that was passed to the writer. */
    private long writingBytes;

    /** Loads the native library of the database ahead of time. Takes a few tenths of a second in a new process. Any thread. */
    public static void loadLibrary() {
        NativeLibrary.load();
    }

    private Store(Database database, Path directory, StoreSettings settings, Consumer<Throwable> onFault)
            throws IOException, RocksDBException {
        this.database = database;
        position = database.position();
        runs = new RunStore(database, settings);
        machine = restore(database, runs);
        streams = new StreamReader(machine, changing, database.index(), runs);
        checkpoints = new CheckpointCreator(directory.resolve("serve"));
        unwrittenBytesMax = settings.unwrittenBytesMax();
        Trimmer trimmer = new Trimmer(database, runs, settings.trimMessages());
        channelsOf(machine).forEach(channel -> trimmer.restore(channel.id(), channel.first()));
        writer = new StoreWriter(database, runs, trimmer, position, onFault);
        appendedBytes = storedBytes(machine);
        File disk = directory.toFile();
        reclaimer = new SpaceReclaimer(
                database, writer, settings, appendedBytes, disk::getUsableSpace, checkpoints::hasOpen);
        reclaimer.onSubmitted(usage(machine));
        reclaimer.start(onFault);
    }

    /**
     * Opens {@code directory/db}, replaced by a pulled checkpoint if one is waiting in {@code directory/install}.
     *
     * @param onFault called when a write or a compaction fails, on the thread that ran it
     */
    public static Store open(Path directory, StoreSettings settings, Encryption encryption, Consumer<Throwable> onFault)
            throws IOException {
        checkpointStaging(directory, encryption).swap();
        Database database = Database.open(directory.resolve("db"), settings, encryption);
        try {
            return new Store(database, directory, settings, onFault);
        } catch (RocksDBException e) {
            database.close();
            throw ReadFailureClassifier.checked("can't read the database in " + directory, e);
        } catch (IOException | RuntimeException e) {
            database.close();
            throw e;
        }
    }

    /** Whether RocksDB has failed permanently to read its data, because of corruption, a bad sector or a lost file. */
    public static boolean isUnreadable(Throwable failure) {
        if (!(failure instanceof RocksDBException rocks) || rocks.getStatus() == null) {
            return false;
        }
        String message = String.valueOf(rocks.getMessage());
        boolean isBadSector = message.contains(BAD_SECTOR) && READING.stream().anyMatch(message::contains);
        return isBadSector
                || message.contains(MISSING_BLOB_FILE)
                || rocks.getStatus().getCode() == Status.Code.Corruption;
    }

    /** Whether the database has caused this failure, for example with an I/O error. */
    public static boolean isDatabaseFailure(@Nullable Throwable failure) {
        return failure != null && (failure instanceof RocksDBException || isDatabaseFailure(failure.getCause()));
    }

    public static CheckpointStaging checkpointStaging(Path directory, Encryption encryption) {
        return new CheckpointStaging(directory.resolve("db"), directory.resolve("install"), encryption);
    }

    /** Builds the machine from its rows, and registers the stored messages with {@code runs}. */
    static MachineState restore(Database database, RunStore runs) throws IOException {
        try {
            HeapCheck.check(MachineState.memoryBytesOf(database.rows(ChangeSet.Table.META)));
            MachineState machine = MachineState.restore(runs, database.index(), database.rows());
            channelsOf(machine).forEach(channel -> runs.restore(channel.id(), channel.first(), channel.last()));
            machine.streams().ownChannels().forEach(channel -> runs.allowHoles(channel.id()));
            machine.channels()
                    .forEach(channel ->
                            runs.hide(channel.id(), channel.messages().deleted()));
            machine.largeMessages().all().forEach(data -> runs.restore(data.id(), 1, data.chunks()));
            return machine;
        } catch (CorruptRowException e) {
            throw new CorruptStoreException(String.valueOf(e.getMessage()), e);
        }
    }

    private static List<Channel> channelsOf(MachineState state) {
        List<Channel> channels = new ArrayList<>(state.channels());
        channels.addAll(state.streams().ownChannels());
        return channels;
    }

    /** The size of the local messages of all channels and streams. To the disk, an offloaded message is like a trimmed one. */
    public static long storedBytes(MachineState state) {
        return state.localBytes();
    }

    /** Must be held while the machine is changed, and while another thread reads it. */
    public Lock changing() {
        return changing;
    }

    /** The streams of the {@link #machine}. Any thread. */
    public StreamReader streams() {
        return streams;
    }

    /** The state that was restored when the database was opened, with all entries that the caller has applied to it since. */
    public MachineState machine() {
        return machine;
    }

    /** The last entry that was {@link #applied}, or found in the database when it was opened. */
    public LogPosition position() {
        return position;
    }

    /** What the leader needs to offload messages. Any thread. */
    public TierReader tiers() {
        return new TierReader(machine, changing, database, runs);
    }

    /** The stored messages. Any thread. */
    public RunStore runs() {
        return runs;
    }

    /**
     * Makes the messages of an entry readable. Call it before releasing {@link #changing}, so that a reader finds each message that the state has.
     *
     * @param entryBytes as for {@link #applied}
     */
    public void takeRuns(MachineState state, int entryBytes) {
        for (PutRun run : state.drainRuns()) {
            keep(2L * run.records().size() < entryBytes ? copy(run) : run, state);
        }
        state.changeLog().drainDeleted((channelId, deleted) -> {
            runs.hide(channelId, deleted);
            allowHolesInStream(channelId, state); // a converted channel may lose messages before it stores any
        });
    }

    /**
     * Records that an entry was applied to the state. Blocks only if the writer is too far behind.
     *
     * @param entryBytes size of the entry, which its runs may be parts of
     */
    public void applied(MachineState state, LogPosition applied, int entryBytes) {
        takeRuns(state, entryBytes);
        position = applied;
        if (writer.isIdle()
                || waitingBytes + writingBytes > unwrittenBytesMax
                || state.changeLog().index().undrainedBytes() > unwrittenBytesMax / INDEX_PART
                || reclaimer.isBehind(usage(state))) {
            submitChanges(state);
        }
    }

    /** An entry without a command for the machine: only the position moves. It is written with the next change, or flush. */
    public void skipped(LogPosition applied) {
        position = applied;
    }

    /**
     * Copies the records of a small run. Records are slices of their log entry and would keep the whole entry in memory. A run that is more
     * than half of its entry is not copied.
     */
    private static PutRun copy(PutRun run) {
        ByteString records = UnsafeByteOperations.unsafeWrap(run.records().toByteArray());
        return new PutRun(run.channelId(), run.first(), run.count(), run.timestampNanos(), records);
    }

    private void allowHolesInStream(long channelId, MachineState state) {
        Stream stream = state.streams().byId(channelId);
        if (stream != null && stream.channel().isOfJetStream()) {
            runs.allowHoles(channelId);
        }
    }

    private void keep(PutRun run, MachineState state) {
        allowHolesInStream(run.channelId(), state);
        runs.add(run);
        waiting.add(run);
        waitingBytes += StoredChannel.bytesOf(run);
        appendedBytes += run.records().size();
    }

    private SpaceReclaimer.Usage usage(MachineState state) {
        long storedBytes = storedBytes(state);
        return new SpaceReclaimer.Usage(
                storedBytes, appendedBytes + state.streams().overheadBytes() - storedBytes, state.offloadedBytes());
    }

    private void submitChanges(MachineState state) {
        writer.awaitIdle();
        ChangeSet changes = drain(state);
        changes.runs().forEach(run -> keep(run, state));
        changes.trims().forEach(runs::trim);
        writer.write(new ApplyBatch(
                waiting,
                changes.offloaded(),
                changes.holes(),
                changes.trims(),
                changes.rows(),
                changes.index(),
                position));
        reclaimer.onSubmitted(usage(state));
        waiting = new ArrayList<>();
        writingBytes = waitingBytes;
        waitingBytes = 0;
    }

    /** A drain moves the changes of the index, which a reader of streams may be using. */
    private ChangeSet drain(MachineState state) {
        changing.lock();
        try {
            return state.drainChanges();
        } finally {
            changing.unlock();
        }
    }

    /**
     * Everything applied so far, and the position of the last entry whatever its kind, is on disk when this returns.
     *
     * @throws IOException if it is not: nothing may be written any more
     */
    public void flush(MachineState state) throws IOException {
        try {
            submitChanges(state);
            writer.flush().join();
        } catch (CompletionException e) {
            throw new IOException("can't flush the database: " + e.getMessage(), e);
        }
    }

    /**
     * Flushes everything written so far, without blocking the apply thread.
     *
     * @param whenDone not called if an earlier flush is still queued; only the callback of that flush runs
     */
    public void flushInBackground(Runnable whenDone) {
        writer.flush(whenDone);
    }

    /** Makes a checkpoint for another node. It may miss entries applied during the last moments. Called by any thread. */
    public Checkpoint newCheckpoint() throws IOException {
        return checkpoints.create(database, writer);
    }

    /** Makes a checkpoint for a backup. It may miss entries applied during the last moments. Called by any thread. */
    public Checkpoint newBackupCheckpoint() throws IOException {
        return checkpoints.createForBackup(database, writer);
    }

    /**
     * Reads the whole database from disk to detect corruption. Called by any thread.
     *
     * @throws io.stanchion.raftsm.store.CorruptMessageException if data is corrupt
     * @throws java.io.UncheckedIOException if a read failed for a reason that may be transient
     */
    public void scrub(Throttle throttle) throws InterruptedException {
        new StoreScrubber(database, throttle).run();
    }

    /** Frees the disk space of trimmed messages now, as otherwise happens every few seconds. Called by any thread. */
    void reclaimSpace() throws RocksDBException {
        reclaimer.reclaim();
    }

    /** The index of the oldest checkpoint that another node is still copying. Called by any thread. */
    public OptionalLong oldestOpenCheckpoint() {
        return checkpoints.oldestOpen();
    }

    /** Writes pending changes, then closes the database. Call it after the last entry was applied. */
    public void close(MachineState state) throws IOException {
        try {
            flush(state);
        } finally {
            close();
        }
    }

    /** Closes without writing the remaining changes. The Raft log has them. */
    @Override
    public void close() {
        reclaimer.close();
        writer.close();
        database.close();
    }
}
