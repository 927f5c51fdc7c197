package io.stanchion.node.cluster;

import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node has lost data, with the help of the other nodes. A disk that has lost the end of the Raft log, or an old copy of
 * the data directory, looks complete in itself. So this node reports its term and its committed index to the other nodes within a second of each change, and
 * asks them for these values at its next start.
 *
 * <p>Term and committed index only grow. If another node remembers higher values than this node has, this node's disk has lost data. Each
 * node must be asked before the first report to it, because a report overwrites what that node remembers.
 *
 * <p>The nodes that answer may remember too little. So a node that cannot prove its log complete also waits for a {@link VoteFloor}.
 * It waits for absent voters without a limit only if there is evidence of damage.
 *
 * <p>Owned by the thread that starts the node, later by the thread {@code membership}.
 */
final class DataLossDetector {
    private static final Logger log = LoggerFactory.getLogger(DataLossDetector.class);
    private static final long ANSWER_MILLIS = 1_500;
    private static final long ASK_AGAIN_MILLIS = 200;

    /** An unchanged report is repeated, because {@link PeerWatermarks} trusts the state of a disk for ten seconds only. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** Five seconds. A leader without a majority, whose member list may be outdated, steps down sooner. */
    static final int ROUNDS_LEFT_OUT = 25;

    private final DataDirectory data;
    private final PeerAddresses others;
    private final VoterAdmission.Peers peers;
    private final BooleanSupplier stopped;
    private final Duration timeout;
    private final Set<String> asked = new TreeSet<>();

    /** The last report that each node has confirmed, by node ID. */
    private final Map<String, Report> reported = new TreeMap<>();

    /** The calls in flight, by node ID. A slow answer counts in a later round. */
    private final Map<String, CompletableFuture<Optional<PeerStateReply>>> calls = new TreeMap<>();

    /** The latest answers by node ID, without the nodes whose last call has failed. */
    private final Map<String, PeerStateReply> lastAnswers = new TreeMap<>();

    /** Whether an operator has accepted the log as it is. */
    private boolean isForced;

    /** When a majority first answered; null before. */
    private @Nullable Long majorityNanos;

    /** Members with a vote. A majority of them has to answer; this node counts as having answered. */
    private Set<String> voters = Set.of();

    /** Node IDs of the members according to the log of this node; empty if it lists none. */
    private Set<String> inLog = Set.of();

    /** The leader, if its list of members lacks this node; otherwise empty. */
    private String leaderWithoutThisNode = "";

    /** What the log of this node held at its start; null if there was no log to compare. */
    private RaftLogStartupCheck.@Nullable LogRange atStart;

    /** @param process of the receiver, which keeps reports in memory only; 0 if it was unknown */
    private record Report(Watermark watermark, long process, long nanos) {
        boolean repeats(@Nullable Report last) {
            return last != null
                    && process != 0
                    && process == last.process
                    && watermark.equals(last.watermark)
                    && nanos - last.nanos < REPEAT_NANOS;
        }
    }

    /**
     * @param stopped whether to give up waiting
     * @param timeout how long a log in doubt waits for the other voters, once a majority has answered
     */
    DataLossDetector(
            DataDirectory data,
            PeerAddresses others,
            VoterAdmission.Peers peers,
            BooleanSupplier stopped,
            Duration timeout) {
        this.data = data;
        this.others = others;
        this.peers = peers;
        this.stopped = stopped;
        this.timeout = timeout;
    }

    /**
     * Reports to one other node, unless that node has these values already. Before the first report it asks that node what it remembers. Blocks.
     *
     * @throws CorruptDataException if the other node remembers more than this node had at its start
     */
    void reportWatermark(String other, long term, long committed, boolean diskIsShort, long nowNanos)
            throws CorruptDataException {
        Watermark own = Watermark.newBuilder()
                .setIncarnation(data.incarnation())
                .setLogSince(data.logSince())
                .setTerm(term)
                .setIndex(committed)
                .setDiskLow(diskIsShort)
                .build();
        Report report = new Report(own, peers.processOf(other), nowNanos);
        if (report.repeats(reported.get(other))) {
            return;
        }
        reported.remove(other); // a call that fails may have arrived
        try {
            RaftLogStartupCheck.LogRange logRange = atStart;
            if (logRange != null && !asked.contains(other)) {
                compare(
                        logRange,
                        other,
                        peers.exchangeWatermark(other, data.directoryId(), Watermark.getDefaultInstance())
                                .getWatermark());
                asked.add(other);
            }
            peers.exchangeWatermark(other, data.directoryId(), own);
            reported.put(other, report);
        } catch (CorruptDataException e) {
            throw e;
        } catch (IOException e) {
            log.debug("could not report the watermark: {}", e.getMessage());
        }
    }

    /**
     * Asks the other nodes how far this node's log was when they last heard of it, and compares. Blocks until a majority of the voters has
     * answered, and up to {@value #ANSWER_MILLIS} ms longer for the rest. The voters are those in the log, or those that the leader names
     * if it answers. If the log is in doubt, it blocks until a leader or all voters have answered, or until the timeout.
     *
     * @param members node IDs of the members according to the log; if it lists none, those in the configuration file count
     * @param waitFor receives which answers are missing
     * @return false if the cluster has removed this node. It must not vote: together with other removed nodes it could form a second
     *     cluster
     * @throws CorruptDataException if this node has less than another node remembers
     */
    boolean compare(RaftLogStartupCheck.LogRange logRange, Set<String> members, Consumer<String> waitFor)
            throws IOException, InterruptedException {
        atStart = logRange;
        inLog = members;
        // A removed node that is still in the configuration file may never answer.
        voters = new TreeSet<>(members.isEmpty() ? others.inFile() : members);
        if (members.isEmpty()) {
            voters.add(data.nodeId());
        }
        askAll(logRange);
        for (int leftOut = 0;
                missing() > 0 || !leaderWithoutThisNode.isEmpty() || !trySetVoteFloor(logRange);
                askAll(logRange)) {
            if (stopped.getAsBoolean()) {
                throw new InterruptedException("stopped while waiting for other nodes");
            }
            leftOut = leaderWithoutThisNode.isEmpty() ? 0 : leftOut + 1;
            if (leftOut > ROUNDS_LEFT_OUT) {
                return false;
            }
            waitFor.accept(obstacle(logRange));
            TimeUnit.MILLISECONDS.sleep(ASK_AGAIN_MILLIS);
        }
        data.log().clearForcedVote();
        waitFor.accept("");
        return true;
    }

    /**
     * A joining node that has received the log may be a voter already, even before it has applied that change. An election may need its
     * vote, so it cannot wait for a leader. It compares its log as a member does.
     */
    boolean mustRejoinInDoubt(PeerProbe peerProbe, Consumer<String> waitFor) throws IOException, InterruptedException {
        List<GroupMember> applied = data.members();
        if (applied.isEmpty()) {
            return peerProbe.isListedByLeader(waitFor);
        }
        if (applied.stream().noneMatch(member -> member.raftId().equals(data.raftId()))) {
            PeerStateReply leaders = peerProbe.askLeader();
            if (leaders != null && leaders.getCommitted()) {
                return peerProbe.listsThisPeer(leaders);
            }
        }
        Set<String> known = new TreeSet<>(others.all());
        known.add(data.nodeId());
        // If a leader does not list this node, it goes on waiting to be added.
        compare(data.log().inspect(), known, waitFor);
        return false;
    }

    private boolean isInDoubt() {
        return !data.marks().doubt().isEmpty();
    }

    private VoteFloor voteFloor(RaftLogStartupCheck.LogRange logRange) {
        Set<String> otherVoters = new TreeSet<>(voters);
        otherVoters.remove(data.nodeId());
        return VoteFloor.of(end(logRange), logRange.term(), otherVoters, lastAnswers);
    }

    private LogPosition end(RaftLogStartupCheck.LogRange logRange) {
        return logRange.end().max(data.marks().committed());
    }

    /** Called when a majority has answered. Returns false if the node has to wait. */
    private boolean trySetVoteFloor(RaftLogStartupCheck.LogRange logRange) throws IOException {
        if (!isInDoubt()) {
            return true;
        } else if (majorityNanos == null) {
            majorityNanos = System.nanoTime();
        }
        VoteFloor floor = voteFloor(logRange);
        if (floor.obstacle().isEmpty()) {
            data.log().skipToTerm(floor.term());
        } else if (isForced && !floor.isBelowDamaged()) {
            log.warn(
                    "an operator lets this node vote without waiting for {}; acknowledged messages may be lost",
                    floor.obstacle());
            data.log().skipToTerm(VoteFloor.unusedTerm(floor.term()));
        } else if (!hasEvidenceOfDamage(floor) && System.nanoTime() - majorityNanos >= timeout.toNanos()) {
            log.warn(
                    "continuing without {}: the log of this node shows no damage, although {}",
                    String.join(", ", floor.absent()),
                    data.marks().doubt().reason());
            data.log().skipToTerm(VoteFloor.unusedTerm(floor.term()));
        } else {
            return false;
        }
        if (isForced) {
            data.log().accept();
        }
        data.marks().voteFrom(floor.position(), end(logRange));
        return true;
    }

    private boolean hasEvidenceOfDamage(VoteFloor floor) {
        return data.marks().doubt().isDamage() || floor.lacksCommitted();
    }

    private String obstacle(RaftLogStartupCheck.LogRange logRange) {
        if (!leaderWithoutThisNode.isEmpty()) {
            return "node " + leaderWithoutThisNode + " leads a cluster without this node";
        }
        VoteFloor floor = voteFloor(logRange);
        String unproven = floor.obstacle() + ": this node cannot prove that its log is complete, because "
                + data.marks().doubt().reason();
        if (isInDoubt() && !isForced && hasEvidenceOfDamage(floor)) {
            return "waiting for " + unproven + "; if the missing data is gone for good, see \"stanchion help recover\"";
        } else if (isForced && floor.isBelowDamaged()) {
            return "another waiting node has a longer log; run \"stanchion recover vote\" for all waiting nodes";
        } else if (missing() <= 0) {
            return "waiting up to " + timeout.toSeconds() + " s for " + unproven;
        }
        Set<String> absent = new TreeSet<>(voters);
        absent.removeAll(answered());
        absent.remove(data.nodeId());
        return "waiting for " + missing() + " of the nodes " + String.join(", ", absent)
                + " to report what they have recorded about this node";
    }

    /** Whether another node remembers a report of this data directory. Asks every node once. */
    boolean peersHaveWatermark() {
        boolean areRemembered = false;
        for (CompletableFuture<Optional<PeerStateReply>> asking :
                others.all().stream().map(this::ask).toList()) {
            Optional<PeerStateReply> answer = asking.join();
            answer.ifPresent(others::learn);
            areRemembered |= answer.isPresent() && answer.get().getWatermark().getTerm() > 0;
        }
        return areRemembered;
    }

    /** A log in doubt needs present answers. */
    private Set<String> answered() {
        return isInDoubt() ? lastAnswers.keySet() : asked;
    }

    private int missing() {
        long present = voters.stream()
                .filter(voter -> voter.equals(data.nodeId()) || answered().contains(voter))
                .count();
        return voters.size() / 2 + 1 - (int) present;
    }

    /** Asks all nodes that have not answered yet, in parallel. A log in doubt asks all. */
    private void askAll(RaftLogStartupCheck.LogRange logRange)
            throws DataDirectoryException, CorruptDataException, InterruptedException {
        isForced = isInDoubt() && data.log().isVoteForced();
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MILLIS);
        others.all().stream()
                .filter(other -> isInDoubt() || !asked.contains(other))
                .forEach(other -> calls.computeIfAbsent(other, this::ask));
        for (Map.Entry<String, CompletableFuture<Optional<PeerStateReply>>> call : new TreeMap<>(calls).entrySet()) {
            if (endsBefore(call.getValue(), deadline)) {
                calls.remove(call.getKey());
                lastAnswers.remove(call.getKey());
                if (leaderWithoutThisNode.equals(call.getKey())) {
                    leaderWithoutThisNode = "";
                }
                Optional<PeerStateReply> answer = call.getValue().join();
                if (answer.isPresent()) {
                    onAnswer(logRange, call.getKey(), answer.get());
                }
            }
        }
    }

    private void onAnswer(RaftLogStartupCheck.LogRange logRange, String other, PeerStateReply answer)
            throws DataDirectoryException, CorruptDataException {
        if (leadsWithoutThisNode(other, answer)) {
            leaderWithoutThisNode = other;
            asked.remove(other); // so that it is asked again
            return;
        }
        refuseToRunBeside(other, answer);
        compare(logRange, other, answer);
        asked.add(other);
        lastAnswers.put(other, answer);
        adoptVoters(other, answer);
    }

    /**
     * A node that was restored from a backup is the only member according to its log. It must not serve clients while the original cluster
     * is still running.
     */
    private void refuseToRunBeside(String other, PeerStateReply reply) throws DataDirectoryException {
        boolean isOfOtherGroup = inLog.equals(Set.of(data.nodeId()))
                && reply.getLeader().equals(other)
                && reply.getCommitted()
                && reply.getMembersList().stream()
                        .anyMatch(member -> member.getNodeId().equals(data.nodeId())
                                && !member.getRaftId().isEmpty()
                                && !member.getRaftId().equals(data.raftId()));
        if (isOfOtherGroup) {
            throw new DataDirectoryException(
                    "data directory " + data.root() + " is of another cluster than node " + other
                            + ", which leads one with the same ID; if this directory was restored from a backup, first stop all"
                            + " nodes of the old cluster");
        }
    }

    private boolean leadsWithoutThisNode(String other, PeerStateReply reply) {
        // A node may be removed before it has received its first configuration entry.
        boolean wasMember =
                inLog.isEmpty() ? data.stage() == DataDirectory.Stage.MEMBER : inLog.contains(data.nodeId());
        return wasMember
                && isLeadersList(other, reply)
                && reply.getMembersList().stream()
                        .noneMatch(member -> member.getNodeId().equals(data.nodeId()));
    }

    private static boolean isLeadersList(String other, PeerStateReply reply) {
        return reply.getLeader().equals(other) && reply.getCommitted() && reply.getMembersCount() > 0;
    }

    /** Adopts the list of voters from the leader. The list of any other node may be outdated. */
    private void adoptVoters(String other, PeerStateReply reply) {
        others.learn(reply);
        if (isLeadersList(other, reply)) {
            voters = reply.getMembersList().stream()
                    .map(Member::getNodeId)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private CompletableFuture<Optional<PeerStateReply>> ask(String other) {
        CompletableFuture<Optional<PeerStateReply>> answer = new CompletableFuture<>();
        Threads.startDaemon("ask-" + other, () -> {
            try {
                answer.complete(Optional.of(
                        peers.exchangeWatermark(other, data.directoryId(), Watermark.getDefaultInstance())));
            } catch (IOException | RuntimeException e) {
                answer.complete(Optional.empty());
            }
        });
        return answer;
    }

    private static boolean endsBefore(CompletableFuture<?> call, long deadline) throws InterruptedException {
        try {
            call.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private void compare(RaftLogStartupCheck.LogRange logRange, String other, PeerStateReply reply)
            throws DataDirectoryException, CorruptDataException {
        if (isOlderThan(reply.getWatermark())) {
            data.exceed(reply.getWatermark()
                    .getIncarnation()); // otherwise the next start would look old as well if the clock was set back
        }
        compare(logRange, other, reply.getWatermark());
        // In another term, a later leader may have replaced the entries that this leader counts.
        Watermark matched = reply.getMatched();
        long last = last(logRange);
        if (reply.hasMatched() && matched.getTerm() == logRange.term() && matched.getIndex() > last) {
            throw new CorruptDataException(lost(last, matched.getIndex(), other));
        }
    }

    /** Compares only what this node itself has reported. What a leader knows to be stored here grows while this node runs. */
    private void compare(RaftLogStartupCheck.LogRange logRange, String other, Watermark kept)
            throws CorruptDataException {
        if (isForced) {
            return;
        }
        if (isOlderThan(kept)) {
            throw new CorruptDataException(
                    "it is older than what node " + other
                            + " has seen of this node: a copy was put in its place, or the disk has lost what was written last");
        }
        long last = last(logRange);
        boolean isAboutLog =
                kept.getTerm() > 0; // otherwise the other node has restarted since, and remembers only the incarnation
        if (isAboutLog && kept.getLogSince() == data.logSince()) {
            if (kept.getIndex() > last) {
                throw new CorruptDataException(lost(last, kept.getIndex(), other));
            }
            if (kept.getTerm() > logRange.term()) {
                throw new CorruptDataException("its vote is of term " + logRange.term() + ", but node " + other
                        + " has seen this node in term " + kept.getTerm());
            }
        }
    }

    private boolean isOlderThan(Watermark kept) {
        return kept.getIncarnation() > data.earlierIncarnation();
    }

    private long last(RaftLogStartupCheck.LogRange logRange) {
        return Math.max(logRange.last(), data.log().lastInstalled());
    }

    private static String lost(long last, long watermark, String other) {
        return "the Raft log ends at entry " + last + ", but node " + other + " knows that this node had entry "
                + watermark;
    }
}
