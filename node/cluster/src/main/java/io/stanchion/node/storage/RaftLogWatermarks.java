package io.stanchion.node.storage;

import io.stanchion.node.config.io.IoErrors;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the Raft log must reach, recorded outside of it. A log that was cut between two entries looks complete, and a damaged length
 * looks like a write that a crash has interrupted. The marks tell them apart. Thread-safe.
 *
 * <p>A mark is written after the fsync of its entry and before anybody is told about the entry. It reaches the disk within a second, in
 * the background. So the marks are never ahead of an intact log, and they are exact unless the machine has lost power or the directory is
 * a copy. In these cases the log is <i>in doubt</i> until it has caught up with the other nodes.
 */
public final class RaftLogWatermarks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RaftLogWatermarks.class);
    private static final long SYNC_MILLIS = 1_000;

    private final Path root;
    private final String bootId;
    private final boolean wasRunning;
    private final Runnable onDoubtEnded;
    private final ScheduledExecutorService syncs = Threads.newScheduler("log-marks");

    // Heartbeats and pre-votes read these without the lock, so that they never wait for the disk.
    private volatile LogPosition committed;
    private volatile List<LogPosition> termStarts;
    private volatile Doubt doubt;
    private volatile LogPosition voteFloor = LogPosition.NONE;

    private volatile BiConsumer<String, Throwable> onSyncFailure = log::warn;

    private long confirmed;
    private long votedTerm;
    private long truncatedInTerm;
    private boolean isDirty;
    private boolean isClosed;

    /** Null while the marks are only in memory. */
    private @Nullable RaftLogWatermarksFile file;

    /** @param isStored false for a new log, and for a log that is not synced */
    RaftLogWatermarks(Path root, String bootId, boolean isStored, Runnable onDoubtEnded) {
        RaftLogWatermarksFile.Content found =
                isStored ? RaftLogWatermarksFile.read(root, bootId) : RaftLogWatermarksFile.Content.empty(Doubt.NONE);
        this.root = root;
        this.bootId = bootId;
        this.onDoubtEnded = onDoubtEnded;
        this.wasRunning = isStored && !found.isClosed();
        this.confirmed = found.confirmed();
        this.committed = found.committed();
        this.termStarts = found.termStarts();
        this.votedTerm = found.votedTerm();
        this.doubt = found.doubt();
    }

    /**
     * Names who is told when an fsync in the background fails, on the thread {@code log-marks}. A running node must stop then, because the content
     * of its disk is unknown.
     */
    public void onSyncFailure(BiConsumer<String, Throwable> handler) {
        onSyncFailure = handler;
    }

    /** Writes the marks to disk, now and after each change. */
    synchronized void store() throws IOException {
        if (file == null) {
            file = RaftLogWatermarksFile.create(root, bootId, content());
            var unused =
                    syncs.scheduleWithFixedDelay(this::syncChanges, SYNC_MILLIS, SYNC_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            writeDurably();
        }
    }

    /** Forgets a log that is deleted. */
    synchronized void clear() {
        confirmed = -1;
        votedTerm = 0;
        committed = LogPosition.NONE;
        termStarts = List.of();
        endDoubt();
    }

    /** Evidence of damage is kept until the log has caught up. */
    synchronized void putInDoubt(Doubt found) {
        if (!doubt.isDamage()) {
            doubt = found;
        }
    }

    /** Whether the last process may have ended in the middle of a write. */
    boolean wasRunning() {
        return wasRunning;
    }

    /** Index of the last entry that this node has confirmed to a leader or has applied; -1 if there is none. */
    public synchronized long confirmed() {
        return confirmed;
    }

    /** The last entry that this node knows to be committed. */
    public LogPosition committed() {
        return committed;
    }

    /** For each of the latest terms, the first entry that this node knew to be committed. Oldest first. */
    public List<LogPosition> termStarts() {
        return termStarts;
    }

    /** Why this node cannot prove that its log is complete; empty if it can. */
    public Doubt doubt() {
        return doubt;
    }

    /**
     * Limits the votes of a node whose log is in doubt. The doubt ends when the log has reached the floor.
     *
     * @param floor a log that ends here or later has every committed entry that this node may have lost
     * @param end of this node's log
     */
    public synchronized void voteFrom(LogPosition floor, LogPosition end) {
        voteFloor = floor;
        endDoubtAt(end);
    }

    private void endDoubtAt(LogPosition reached) {
        if (!reached.isBefore(voteFloor)) {
            endDoubt();
        }
    }

    private void endDoubt() {
        voteFloor = LogPosition.NONE;
        if (!doubt.isEmpty()) {
            onDoubtEnded.run();
            doubt = Doubt.NONE;
        }
    }

    /** Whether this node may vote for a candidate, which may be itself, whose log ends at this position. */
    public boolean mayElect(LogPosition end) {
        return !end.isBefore(voteFloor);
    }

    /** Records that this node may vote in a term, before a candidate is told so. */
    public synchronized void vote(long term) throws IOException {
        requireOpen();
        if (term > votedTerm) {
            votedTerm = term;
            write();
        }
    }

    /** The highest term in which this node may have voted; 0 if there is none. */
    synchronized long votedTerm() {
        return votedTerm;
    }

    /** Records that the entries up to this index are on disk, before a leader is told so. */
    public synchronized void confirm(long leaderTerm, long index) throws IOException {
        requireOpen();
        if (leaderTerm < truncatedInTerm) {
            throw new IOException("a leader of term " + truncatedInTerm + " replaces these entries");
        }
        if (index > confirmed) {
            confirmed = index;
            write();
        }
    }

    /** Records that a leader replaces the entries from this index on. Waits for the disk: the log must never be shorter than its mark. */
    public synchronized void truncate(long leaderTerm, long index) throws IOException {
        requireOpen();
        truncatedInTerm = Math.max(truncatedInTerm, leaderTerm);
        if (index <= confirmed) {
            confirmed = index - 1;
            writeDurably();
        }
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("this node is stopping");
        }
    }

    /** Records that an entry is committed, before a client is told so. Entries that are replayed after a start change nothing. */
    public synchronized void commit(LogPosition entry) {
        if (entry.index() <= committed.index()) {
            return;
        }
        if (entry.term() > committed.term()) {
            mergeTermStarts(List.of(entry));
        }
        committed = entry;
        confirmed = Math.max(confirmed, entry.index());
        endDoubtAt(entry);
        try {
            write();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + root.resolve(RaftLogWatermarksFile.NAME), e);
        }
    }

    /** Records where the terms within a checkpoint began. This node never applies those entries. Waits for the disk. */
    public synchronized void adoptTermStarts(List<LogPosition> starts) throws IOException {
        mergeTermStarts(starts);
        writeDurably();
    }

    private void mergeTermStarts(List<LogPosition> starts) {
        Map<Long, LogPosition> byTerm = new TreeMap<>();
        Stream.concat(termStarts.stream(), starts.stream())
                .sorted()
                .forEachOrdered(start -> byTerm.putIfAbsent(start.term(), start));
        termStarts = byTerm.values().stream()
                .skip(Math.max(0, byTerm.size() - RaftLogWatermarksFile.TERM_STARTS_MAX))
                .toList();
    }

    private RaftLogWatermarksFile.Content content() {
        return new RaftLogWatermarksFile.Content(confirmed, committed, termStarts, votedTerm, doubt, isClosed);
    }

    private void write() throws IOException {
        if (file != null) {
            file.write(content());
            isDirty = true;
        }
    }

    private void writeDurably() throws IOException {
        if (file != null) {
            file.write(content());
            file.sync();
        }
    }

    private void syncChanges() {
        RaftLogWatermarksFile changed;
        synchronized (this) {
            changed = isDirty ? file : null;
            isDirty = false;
        }
        try {
            if (changed != null) {
                changed.sync();
            }
        } catch (IOException e) {
            if (!syncs.isShutdown()) {
                onSyncFailure.accept("cannot sync " + root.resolve(RaftLogWatermarksFile.NAME), e);
            }
        }
    }

    /** Records an orderly stop, after which the marks stay exact when the machine restarts. Nothing can be confirmed afterwards. */
    @Override
    public synchronized void close() {
        isClosed = true;
        syncs.shutdown();
        try (RaftLogWatermarksFile unused = file) {
            writeDurably();
        } catch (IOException e) { // the next start takes this for a crash
            log.warn("cannot close {}: {}", root.resolve(RaftLogWatermarksFile.NAME), IoErrors.of(e));
        }
        file = null;
    }
}
