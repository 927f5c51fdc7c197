package io.stanchion.node.storage;

import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.proto.mark.RefusalMarks;
import io.stanchion.proto.mark.RefusedCommandsRecord;
import io.stanchion.raftsm.command.ApplyException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands that this node refuses because apply throws on them. Thread-safe.
 *
 * <p>All replicas must refuse the same commands, but the log cannot tell them: no entry behind the failed one is applied. So an election
 * decides. An operator's mark is only a <i>proposal</i>. A candidate names its proposals, and a node that has applied such a command refuses
 * its vote. The winner <i>decides</i> them, and sends all decided marks with each request. A follower stores them before it accepts entries or
 * a commit index. Each later leader has an entry of that leader, and therefore its marks.
 */
public final class RefusedCommands {
    private static final Logger log = LoggerFactory.getLogger(RefusedCommands.class);

    /** A candidate learns this node's proposals when this node asks for votes. A node whose log is in doubt may never ask. */
    private static final int POSTPONED_VOTES_MAX = 20;

    /** A file with the index of the entry at which the last process has ended, while a start applies that entry again. */
    static final String REPLAY_MARKER = RefusedCommandsFile.NAME + ".replaying";

    private final Path root;
    private volatile RefusalMarks decided = RefusalMarks.getDefaultInstance();
    private RefusedCommandsRecord stored = RefusedCommandsRecord.getDefaultInstance();

    /** Of this node's operator, and of the candidates that this process has heard. */
    private final Set<RefusalMark> proposals = new LinkedHashSet<>();

    /** The last entry that any process of this node has applied. */
    private long appliedIndex = -1;

    /** The last entry that this process has begun to apply. */
    private long begunIndex = -1;

    private boolean hasOpened;
    private boolean isReplayingLast;
    private long leaderTerm;
    private int postponedVotes;
    private long campaignTerm;

    /** What the voters of {@link #campaignTerm} were told; null if this node has needed no votes. */
    private @Nullable RefusalMarks campaign;

    RefusedCommands(Path root) {
        this.root = root;
    }

    /** @param committedIndex the last entry that an earlier process has begun to apply */
    public synchronized void load(long committedIndex) throws IOException {
        use(RefusedCommandsFile.read(root));
        Path marker = root.resolve(REPLAY_MARKER);
        isReplayingLast = Files.exists(marker)
                && Files.readString(marker, StandardCharsets.ISO_8859_1).equals(Long.toString(committedIndex));
        appliedIndex = stored.hasFailed() && !stored.getAppliedBefore()
                ? Math.min(committedIndex, stored.getFailed().getIndex() - 1)
                : committedIndex;
        if (stored.getProposed()) {
            proposals.add(stored.getFailed());
        }
    }

    private void store(RefusedCommandsRecord.Builder changed) throws IOException {
        RefusedCommandsFile.write(root, changed.build());
        use(changed.build());
    }

    private void use(RefusedCommandsRecord record) {
        stored = record;
        decided =
                RefusalMarks.newBuilder().addAllDecided(record.getDecidedList()).build();
    }

    // Apply

    /** The marks that apply obeys. Takes no lock. */
    public RefusalMarks decided() {
        return decided;
    }

    /** The marks up to this entry do not change any more. */
    public synchronized void beforeApply(long index) {
        boolean isInDatabase = !hasOpened; // the first call names the position of the database
        hasOpened = true;
        begunIndex = index;
        if (index == appliedIndex && !isInDatabase) {
            setReplayingLast(true);
        }
    }

    /** Needs no fsync, because it only has to outlast the process. */
    private void setReplayingLast(boolean isReplaying) {
        isReplayingLast = isReplaying;
        Path marker = root.resolve(REPLAY_MARKER);
        try {
            if (isReplaying) {
                Files.writeString(marker, Long.toString(begunIndex));
            } else {
                Files.deleteIfExists(marker);
            }
        } catch (IOException e) {
            log.warn("could not update {}: {}", marker, e.toString());
        }
    }

    public synchronized void onApplied() {
        if (isReplayingLast && begunIndex >= appliedIndex) {
            setReplayingLast(false);
        }
        appliedIndex = Math.max(appliedIndex, begunIndex);
        if (stored.hasFailed() && stored.getFailed().getIndex() <= begunIndex) {
            try {
                store(stored.toBuilder().clearFailed().clearAppliedBefore().clearProposed());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Records that apply has thrown. Only this command can be marked afterwards. */
    public synchronized void onFailure(RefusalMark failed) throws IOException {
        if (!isSameCommand(failed, stored.getFailed())) {
            store(stored.toBuilder()
                    .setFailed(failed)
                    .setAppliedBefore(failed.getIndex() <= appliedIndex)
                    .clearProposed());
        }
    }

    private static boolean isSameCommand(RefusalMark one, RefusalMark other) {
        return one.getTerm() == other.getTerm()
                && one.getIndex() == other.getIndex()
                && one.getCommand() == other.getCommand();
    }

    // Elections

    public synchronized RefusalMarks forPreVote() {
        proposals.removeIf(mark -> isFinal(mark) || stored.getDecidedList().contains(mark));
        return decided.toBuilder()
                .addAllProposed(proposals)
                .setAppliedIndex(appliedIndex)
                .build();
    }

    /** All voters of a term are told the same. */
    public synchronized RefusalMarks forVote(long term) {
        if (campaign == null || term > campaignTerm) {
            campaignTerm = term;
            campaign = forPreVote();
        }
        return campaign;
    }

    /** Whether it is too late to add or remove this mark here. */
    private boolean isFinal(RefusalMark mark) {
        return mark.getIndex() <= Math.max(appliedIndex, begunIndex);
    }

    /** @throws IOException if this node must not vote for the candidate */
    public synchronized void beforeVote(RefusalMarks candidate) throws IOException {
        List<RefusalMark> theirs = union(candidate.getDecidedList(), candidate.getProposedList());
        for (RefusalMark mark : union(stored.getDecidedList(), candidate.getProposedList())) {
            if (isFinal(mark)
                    && theirs.contains(mark) != stored.getDecidedList().contains(mark)) {
                throw new IOException("no vote: " + conflict(mark, "candidate"));
            }
        }
        proposals.removeIf(mark -> mark.getIndex() <= candidate.getAppliedIndex());
        proposals.addAll(candidate.getProposedList());
        if (!theirs.containsAll(forPreVote().getProposedList()) && postponedVotes++ < POSTPONED_VOTES_MAX) {
            throw new IOException("no vote yet: the candidate does not know that a command is marked as refused");
        }
    }

    public synchronized void onElected() throws IOException {
        RefusalMarks accepted = campaign == null ? forPreVote() : campaign;
        leaderTerm = Math.max(leaderTerm, campaignTerm);
        decide(union(
                stored.getDecidedList(),
                accepted.getProposedList().stream()
                        .filter(mark -> !isFinal(mark))
                        .toList()));
    }

    /** Adopts the marks of a leader. Returns why this replica cannot, and must be replaced; otherwise an empty text. */
    public synchronized String follow(long term, RefusalMarks leader) throws IOException {
        if (term < leaderTerm) {
            // Ratis may not have seen the later leader yet. Its marks do not hold for this leader's commit index.
            if (!leader.equals(decided)) {
                throw new IOException("a leader of term " + leaderTerm + " refuses other commands");
            }
            return "";
        }
        leaderTerm = term;
        List<RefusalMark> theirs = leader.getDecidedList();
        if (!theirs.equals(stored.getDecidedList())) {
            for (RefusalMark mark : union(stored.getDecidedList(), theirs)) {
                if (isFinal(mark)
                        && theirs.contains(mark) != stored.getDecidedList().contains(mark)) {
                    return conflict(mark, "leader");
                }
            }
            decide(theirs);
        }
        return "";
    }

    private String conflict(RefusalMark mark, String other) {
        return stored.getDecidedList().contains(mark)
                ? "this node has refused " + ApplyException.describe(mark) + ", but the " + other + " has no such mark"
                : "this node has applied " + ApplyException.describe(mark) + ", but the " + other + " refuses it";
    }

    private void decide(List<RefusalMark> marks) throws IOException {
        List<RefusalMark> former = stored.getDecidedList();
        if (!marks.equals(former)) {
            store(stored.toBuilder().clearDecided().addAllDecided(marks));
            marks.stream()
                    .filter(mark -> !former.contains(mark))
                    .forEach(mark -> log.warn("an operator has marked as refused: {}", describe(mark)));
        }
    }

    private static List<RefusalMark> union(Collection<RefusalMark> some, Collection<RefusalMark> others) {
        return Stream.concat(some.stream(), others.stream()).distinct().toList();
    }

    // The operator

    public static String describe(RefusalMark mark) {
        return ApplyException.describe(mark)
                + (mark.getRepeatsUntilNanos() == 0
                        ? ""
                        : ", and its repeats until " + Instant.EPOCH.plusNanos(mark.getRepeatsUntilNanos()));
    }

    /** The marks that this node would obey as a leader. */
    public synchronized List<RefusalMark> all() {
        return union(stored.getDecidedList(), proposals);
    }

    /** The last entry that this node has ever applied. */
    public synchronized long appliedIndex() {
        return appliedIndex;
    }

    /**
     * Whether two processes have ended at entry {@link #appliedIndex} without recording a failure. That happens if apply runs out of memory, or
     * hangs and is killed. A single crash proves nothing about the entry.
     */
    public synchronized boolean isStuckAtLastEntry() {
        return isReplayingLast && !stored.hasFailed();
    }

    /** The command at which this node has stopped. */
    public synchronized Optional<RefusalMark> failed() {
        return stored.hasFailed() ? Optional.of(stored.getFailed()) : Optional.empty();
    }

    /** Marks the {@link #failed} command of a stopped node, even if the node had applied it before. */
    public synchronized RefusalMark propose(long repeatsUntilNanos) throws IOException {
        RefusalMark mark = failed().orElseThrow().toBuilder()
                .setRepeatsUntilNanos(repeatsUntilNanos)
                .build();
        store(stored.toBuilder().setFailed(mark).setProposed(true).clearAppliedBefore());
        return mark;
    }

    /** What an operator can do about the {@link #failed} command. */
    public synchronized String remedy() {
        RefusalMark failed = stored.getFailed();
        String directory = root.toAbsolutePath().toString();
        String local = hasOtherMembers()
                ? "; if a majority of the nodes keeps serving clients, the fault is local: give this node their version, and if that does not help, an empty directory"
                : "";
        if (stored.getDecidedList().stream().anyMatch(mark -> isSameCommand(mark, failed))) {
            return "it is refused already; if the node stops here again, run \"stanchion backup BACKUPS --data "
                    + directory + "\" and restore that backup" + local;
        } else if (stored.getProposed()) {
            return "it is marked as refused on this node; mark it on each node that has stopped at it, stop any node that has applied it, and start the marked nodes"
                    + local;
        }
        String refuse = "\"stanchion recover refuse " + directory + " --entry " + failed.getIndex()
                + (failed.getCommand() == 0 ? "" : " --command " + failed.getCommand());
        return stored.getAppliedBefore()
                ? "this node has applied it before, so it may be acknowledged; start the version that ran before, or give it up with "
                        + refuse + " --force\" on each node" + local
                : "to continue without it, run " + refuse + "\" on each node that has stopped at it, and start them"
                        + local;
    }

    private boolean hasOtherMembers() {
        try {
            return RaftLogStartupCheck.members(DataDirectory.logIn(root)).size() > 1;
        } catch (IOException e) {
            return false; // only shortens the advice
        }
    }
}
