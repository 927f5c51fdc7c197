package io.stanchion.node.storage;

import io.stanchion.platform.FileOperations;
import io.stanchion.platform.Platform;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.ratis.RaftPeerIds;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft log of a {@link DataDirectory}, as it is checked and prepared before Ratis starts. Changed only by the thread that starts the node.
 *
 * <pre>
 * log-marks  how far the log must reach, see {@link RaftLogWatermarks}
 * cut-log    the last segment of the log whose damaged end was cut off, as it was
 * force-vote an operator lets the node vote although its log is in doubt
 * </pre>
 */
public final class RaftLogDirectory {
    private static final String CUT_LOG = "cut-log";
    private static final String FORCE_VOTE = "force-vote";
    private static final String BOOT_ID = Platform.bootId().orElse("");
    private static final Logger log = LoggerFactory.getLogger(RaftLogDirectory.class);

    private final Path root;
    private final Path raft;
    private final IdentityFile identity;
    private final RaftLogWatermarks marks;
    private volatile RaftLogStartupCheck.@Nullable LogRange atStart;
    private boolean mayCutDamagedTail;

    RaftLogDirectory(Path root, IdentityFile identity) {
        this.root = root;
        this.raft = DataDirectory.logIn(root);
        this.identity = identity;
        this.marks = new RaftLogWatermarks(
                root, BOOT_ID, identity.present().incarnations().hasMarks(), this::clearForcedVote);
    }

    static boolean isOwn(String name) {
        return name.equals(CUT_LOG)
                || name.equals(FORCE_VOTE)
                || name.startsWith(RaftLogWatermarksFile.NAME)
                || name.startsWith(LogSalvage.DIRECTORY_PREFIX);
    }

    /** Last index in the latest checkpoint that was copied from another node; -1 if there was none. */
    public long lastInstalled() {
        return Store.checkpointStaging(root, Encryption.off()).lastAccepted();
    }

    /**
     * Reads the whole Raft log to check it. If the log ends before the latest checkpoint that was copied, its segments are deleted: the
     * checkpoint contains their entries, and Ratis could not append later entries behind the gap.
     *
     * @throws CorruptDataException if it is not as it was written
     */
    public RaftLogStartupCheck.LogRange inspect() throws IOException {
        RaftLogStartupCheck.LogRange logRange = RaftLogStartupCheck.read(raft, this::beforeCut);
        if (!logRange.isNothing() || RaftLogStartupCheck.hasMetadata(raft)) {
            requireConfirmed(logRange.last(), "");
        }
        if (logRange.last() < lastInstalled()) {
            RaftLogStartupCheck.deleteSegments(raft);
        }
        atStart = logRange;
        return logRange;
    }

    private void requireConfirmed(long last, String problem) throws CorruptDataException {
        if (Math.max(last, lastInstalled()) < marks.confirmed()) {
            throw new CorruptDataException("the Raft log ends at entry " + last + ", but this node has confirmed entry "
                    + marks.confirmed() + (problem.isEmpty() ? "" : ": " + problem));
        }
    }

    /**
     * A power failure can keep later pages of a write and lose earlier ones, which looks like damage. A member of a cluster may cut such an
     * end off, because its log is in doubt afterwards. A single node has nobody to ask.
     */
    private void beforeCut(Path segment, LogSegmentFile.Content readable) throws IOException {
        requireConfirmed(readable.last(), readable.problem());
        boolean areMarksExact =
                identity.present().incarnations().hasMarks() && marks.doubt().isEmpty();
        if (readable.isTorn() && areMarksExact) {
            log.info("cut off an entry after {} that was not written as a whole: {}", readable.last(), segment);
            return;
        }
        if (readable.isDamaged()) {
            boolean mayAskOthers =
                    marks.wasRunning() && RaftLogStartupCheck.members(raft).size() > 1;
            if (!mayAskOthers && !mayCutDamagedTail) {
                throw new CorruptDataException(readable.problem());
            }
            FileOperations.syncFile(Files.copy(segment, root.resolve(CUT_LOG), StandardCopyOption.REPLACE_EXISTING));
        }
        marks.putInDoubt(
                !areMarksExact && wasComplete(segment, readable)
                        ? Doubt.damage("an entry at the end of its log has become unreadable")
                        : Doubt.unproven("the end of its log was unreadable"));
        storeMarks();
        log.warn("cut off the end of the log, which is not known to be confirmed: {}", readable.problem());
    }

    private static boolean wasComplete(Path segment, LogSegmentFile.Content readable) throws IOException {
        return new LogSegmentScanner(RaftLogStartupCheck.readAll(segment))
                .wasCompleteAt(readable.bytes(), readable.last() + 1);
    }

    /**
     * Deletes the entry that conflicts with a committed one, and all that follow it, as a leader would (section 5.3 of the Raft paper). A crash
     * in between leaves a valid log. Ratis must not be running.
     */
    void truncateConflictWith(LogPosition committed) throws IOException {
        List<LogSegmentFile> segments = RaftLogStartupCheck.segments(RaftLogStartupCheck.requireCurrent(root));
        int kept = (int) segments.stream()
                .filter(segment -> segment.start() <= committed.index())
                .count();
        Optional<LogSegmentScanner.Frame> own =
                kept == 0 ? Optional.empty() : segments.get(kept - 1).find(committed.index());
        if (own.isEmpty() || own.get().position().equals(committed)) {
            return;
        }
        if (identity.present().incarnations().hasMarks()) {
            marks.store();
        }
        skipToTerm(committed.term());
        marks.truncate(committed.term(), committed.index());
        for (int last = segments.size() - 1; last >= kept; last--) {
            Files.delete(segments.get(last).path());
            FileOperations.syncName(segments.get(last).path());
        }
        segments.get(kept - 1).truncateFrom(own.get());
        log.info("deleted the uncommitted end of the log, because the cluster has committed {}", committed.describe());
    }

    RaftLogWatermarks marks() {
        return marks;
    }

    /** Keeps the marks on disk from now on. Only for a log that is synced. */
    public void storeMarks() throws IOException {
        marks.store();
        identity.change(self -> self.with(self.incarnations().withMarks()));
    }

    /**
     * Rules out a second vote in a term of an earlier start. Ratis stores the term and the vote without a checksum, so one flipped bit could
     * lower the term, or turn a vote for {@code b} into one for {@code c}. Ratis must not be running.
     */
    public void closePastTerms() throws IOException {
        Optional<Path> directory = RaftLogStartupCheck.current(raft);
        if (directory.isPresent()) {
            skipToTerm(Math.max(RaftLogStartupCheck.term(directory.get(), true), marks.votedTerm()));
        }
    }

    /** Returns the term that is durable. Ratis replaces its file by a rename, which a power failure can undo. Blocks; any thread. */
    public long syncTerm() throws IOException {
        Path directory = RaftLogStartupCheck.requireCurrent(root);
        long term = RaftLogStartupCheck.term(directory, true);
        FileOperations.syncDirectory(directory);
        return term;
    }

    /** Makes this node refuse candidates up to this term, and leaders before it, as if it had voted for itself. Ratis must not be running. */
    public void skipToTerm(long term) throws IOException {
        Path directory = RaftLogStartupCheck.current(raft)
                .orElse(raft.resolve(
                                RaftPeerIds.groupId(identity.present().owner().clusterId())
                                        .toString())
                        .resolve("current"));
        if (term > 0 && term >= RaftLogStartupCheck.term(directory, true)) {
            RaftLogStartupCheck.writeVote(
                    Files.createDirectories(directory),
                    term,
                    identity.present().peerId().id());
        }
    }

    /**
     * Lets the node of this directory vote although its log is in doubt. The node may be stopped, or waiting for the other nodes.
     *
     * @throws DataDirectoryException if its log is not in doubt
     */
    public static void forceVote(Path root) throws IOException {
        NodeIdentityFile.requireIn(root);
        NodeIdentityFile.checkFormat(root);
        Optional<String> corruption = new QuarantineDirectory(root).quarantineReason();
        if (corruption.isPresent()) {
            throw new DataDirectoryException("data directory " + root + " is corrupt (" + corruption.get()
                    + "); stop the node and run \"stanchion recover salvage\" first");
        }
        if (RaftLogWatermarksFile.read(root, BOOT_ID).doubt().isEmpty()) {
            throw new DataDirectoryException(
                    "the log in " + root + " is not in doubt; start the node, and see /healthz for what it waits for");
        }
        Files.write(root.resolve(FORCE_VOTE), new byte[0]);
    }

    /** Whether an operator has called {@link #forceVote}. */
    public boolean isVoteForced() {
        return Files.exists(root.resolve(FORCE_VOTE));
    }

    /** The decision of the operator holds for one start, and only for the log and the doubt that it was about. Any thread. */
    public void clearForcedVote() {
        Path file = root.resolve(FORCE_VOTE);
        try {
            if (Files.deleteIfExists(file)) {
                FileOperations.syncName(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file, e);
        }
    }

    /** Makes what the other nodes remember about this log obsolete, because an operator accepts the log as it is. */
    public void accept() throws IOException {
        marks.store();
        identity.change(self ->
                self.with(self.incarnations().withComparison().withNewLog().withMarks()));
    }

    /** Lets {@link #inspect} cut off a damaged end of the log, unless its entries are known to be confirmed. */
    public void allowCuttingDamagedTail() {
        mayCutDamagedTail = true;
    }

    /** The last result of {@link #inspect}; empty before. */
    public Optional<RaftLogStartupCheck.LogRange> atStart() {
        return Optional.ofNullable(atStart);
    }
}
