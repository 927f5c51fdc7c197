package io.stanchion.raftsm.transport;

import io.netty.util.concurrent.ScheduledFuture;
import io.stanchion.raftsm.correction.CorrectedLogAppender;
import io.stanchion.raftsm.correction.LogReader;
import io.stanchion.raftsm.transport.RaftConnection.Listener;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the leader's log to one follower. Ratis' own appender has a thread that sleeps and is woken for each entry;
 * this one runs on the event loop that also writes to the follower, so sending an entry takes one thread handoff.
 *
 * <p>Fields without a comment are owned by that event loop.
 */
final class NettyLogAppender extends CorrectedLogAppender {
    private static final Logger log = LoggerFactory.getLogger(NettyLogAppender.class);

    /** Requests with entries that are in flight at the same time. */
    private static final int IN_FLIGHT_MAX = 8;

    /** No further entries are sent beyond this: what a slow follower has not read takes memory of this node. */
    private static final long IN_FLIGHT_BYTES_MAX = 8 << 20;

    /**
     * How often the commit index is sent to a follower. It needs this only for its copy of the state, and it applies a
     * group of entries with less work than one after the other. Requests with entries carry it, or else a heartbeat.
     */
    private static final long COMMIT_NOTICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long NEVER = Long.MAX_VALUE;

    private final RaftLink link;
    private final LogReader reader;

    /** Any thread. */
    private final AtomicLong nextCallId = new AtomicLong();

    /** Any thread. Whether an iteration that will see the latest entry is already scheduled. */
    private final AtomicBoolean woken = new AtomicBoolean();

    /** Grows when entries must be sent again. After that, failures of earlier requests mean nothing. */
    private long round;

    private int inFlight;
    private long inFlightBytes;

    /** Whether the follower has answered since the last failure. Until then it gets only heartbeats. */
    private boolean isAnswering = true;

    /** Where the follower wanted to continue when it last refused entries. */
    private long refusedNext = Long.MAX_VALUE;

    private boolean isInstalling;
    private boolean isReading;

    /** Read from the disk, and not sent yet. */
    private List<LogEntryProto> oldEntries = List.of();

    private long pausedUntil = System.nanoTime();

    /** When a request with entries last carried the commit index. */
    private long commitSentAt = System.nanoTime();

    /** When a heartbeat carries the commit index, unless the follower confirms more entries first. */
    private long noticeAt = NEVER;

    /** The follower has confirmed entries, and {@link LeaderState} was not notified yet. */
    private boolean isUnreported;

    private @Nullable ScheduledFuture<?> timer;
    private long timerAt = NEVER;

    /**
     * A request in flight.
     *
     * @param first index of the first entry; invalid in a heartbeat
     * @param time when it was sent
     */
    private record Sent(long round, long first, int bytes, Timestamp time) {
        boolean hasEntries() {
            return first != RaftLog.INVALID_LOG_INDEX;
        }
    }

    NettyLogAppender(
            RaftServer.Division server, LeaderState leader, FollowerInfo follower, RaftLink link, LogReader reader) {
        super(server, leader, follower);
        this.link = link;
        this.reader = reader;
    }

    // What Ratis calls, on any thread

    @Override
    public void start() {
        wake();
    }

    @Override
    public void notifyLogAppender() {
        if (shouldSendAppendEntries()) {
            wake();
        }
    }

    private void wake() {
        if (woken.compareAndSet(false, true)) {
            try {
                link.loop().execute(this::runIteration);
            } catch (RejectedExecutionException e) {
                log.debug("{} ends, because this server is stopping", this);
            }
        }
    }

    @Override
    public long getCallId() {
        return nextCallId.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    /** Ratis' appender does its work here, on a thread of its own, which is never started. */
    @Override
    public void run() {
        throw new UnsupportedOperationException();
    }

    // On the event loop

    @Override
    public boolean hasPendingDataRequests() {
        return inFlight > 0;
    }

    private void runIteration() {
        woken.set(false);
        if (!isRunning()) {
            return;
        }
        try {
            if (isUnreported && isNoticeTime()) {
                report();
            }
            boolean isHeartbeatDue = getHeartbeatWaitTimeMs() <= 0;
            if (isHeartbeatDue || isCommitNoticeDue()) {
                resetHeartbeatTrigger();
                send(newAppendEntriesRequest(nextCallId.getAndIncrement(), true), isHeartbeatDue);
            }
            boolean more = true;
            while (more) {
                more = sendEntries();
            }
        } catch (IOException | RuntimeException e) {
            onUnreadable(e);
        } finally {
            scheduleNextIteration();
        }
    }

    private void onUnreadable(@Nullable Throwable failure) {
        if (isRunning()) { // otherwise the leader has stepped down meanwhile
            log.warn("{} could not read the log, and tries again", this, failure);
            pause();
        }
    }

    /** Returns whether there may be more to send. */
    private boolean sendEntries() throws IOException {
        if (isInstalling || isReading || !isAnswering || isPaused() || !hasAppendEntries()) {
            return false;
        }
        TermIndex firstAvailable = shouldNotifyToInstallSnapshot();
        if (firstAvailable != null) {
            isInstalling = true;
            link.send(
                    RaftCall.INSTALL_SNAPSHOT,
                    newInstallSnapshotNotificationRequest(firstAvailable),
                    this::onInstallReply);
            return false;
        }
        if (inFlight >= IN_FLIGHT_MAX || inFlightBytes >= IN_FLIGHT_BYTES_MAX) {
            return false;
        }
        long next = getFollower().getNextIndex();
        List<LogEntryProto> entries = oldEntries;
        oldEntries = List.of();
        if (entries.isEmpty() || entries.get(0).getIndex() != next) {
            if (!reader.isInMemory(next)) {
                readOldEntries(next);
                return false;
            }
            entries = reader.read(next);
        }
        TermIndex previous = getPrevious(next);
        boolean isGapPossible = previous == null
                && next > RaftLog.LEAST_VALID_LOG_INDEX
                && next != getFollower().getSnapshotIndex() + 1;
        if (entries.isEmpty() || isGapPossible) {
            return false; // the log was purged meanwhile
        }
        AppendEntriesRequestProto request = getLeaderState()
                .newAppendEntriesRequestProto(getFollower(), entries, previous, nextCallId.getAndIncrement());
        send(isCommitUpdateDue() ? request : withoutCommit(request), false);
        return true;
    }

    private static AppendEntriesRequestProto withoutCommit(AppendEntriesRequestProto request) {
        return request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
    }

    private boolean isCommitUpdateDue() {
        long now = System.nanoTime();
        if (now - commitSentAt < COMMIT_NOTICE_NANOS) {
            return false;
        }
        commitSentAt = now;
        return true;
    }

    private void readOldEntries(long first) {
        isReading = true;
        var unused = reader.readFromDisk(first).whenCompleteAsync(this::onOldEntries, link.loop());
    }

    private void onOldEntries(@Nullable List<LogEntryProto> entries, @Nullable Throwable failure) {
        isReading = false;
        if (entries == null) {
            onUnreadable(failure);
        } else if (entries.isEmpty()) {
            pause(); // the log was purged meanwhile
        } else {
            oldEntries = entries;
        }
        runIteration();
    }

    private void send(AppendEntriesRequestProto request, boolean isUrgent) {
        int count = request.getEntriesCount();
        Sent sent = new Sent(
                round,
                count == 0 ? RaftLog.INVALID_LOG_INDEX : request.getEntries(0).getIndex(),
                request.getSerializedSize(),
                Timestamp.currentTime());
        getFollower().updateLastRpcSendTime(count == 0);
        Listener<AppendEntriesReplyProto> listener = (reply, failure) -> onAppendReply(sent, reply, failure);
        if (isUrgent) {
            link.sendUrgently(RaftCall.APPEND_ENTRIES, request, listener);
        } else {
            link.send(RaftCall.APPEND_ENTRIES, request, listener);
        }
        if (count > 0) {
            inFlight++;
            inFlightBytes += sent.bytes;
            getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
        }
    }

    private void onAppendReply(Sent sent, @Nullable AppendEntriesReplyProto reply, @Nullable IOException failure) {
        if (sent.hasEntries()) {
            inFlight--;
            inFlightBytes -= sent.bytes;
        }
        if (!isRunning()) {
            return;
        }
        if (reply == null) {
            log.debug("{} got no answer", this, failure);
            if (sent.round == round) {
                onLost(sent);
            }
            scheduleNextIteration();
            return;
        }
        isAnswering = true;
        getFollower().updateLastRespondedAppendEntriesSendTime(sent.time);
        getFollower().updateLastRpcResponseTime();
        if (takeReply(sent, reply)) {
            getLeaderState().onAppendEntriesReply(this, reply);
            runIteration();
        }
    }

    /** Returns false if this leader steps down. */
    private boolean takeReply(Sent sent, AppendEntriesReplyProto reply) {
        FollowerInfo follower = getFollower();
        switch (reply.getResult()) {
            case SUCCESS -> {
                getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
                if (follower.updateMatchIndex(reply.getMatchIndex())) {
                    refusedNext = Long.MAX_VALUE;
                    noticeAt = System.nanoTime() + COMMIT_NOTICE_NANOS;
                    follower.updateNextIndex(reply.getMatchIndex() + 1);
                    isUnreported = true;
                    if (mayCommit() || getLeaderState().isFollowerBootstrapping(follower)) {
                        report();
                    }
                }
            }
            case NOT_LEADER -> {
                return !onFollowerTerm(reply.getTerm());
            }
            case INCONSISTENCY -> {
                if (sent.round == round) {
                    onRefused(sent, reply.getNextIndex());
                }
            }
            default -> throw new IllegalStateException("unexpected reply " + reply.getResult());
        }
        return true;
    }

    /**
     * Whether more may be committed now that this follower has confirmed entries. An entry is committed when a majority
     * has it, and only after it is on this node's own disk. If that is still to come, Ratis checks again then.
     */
    private boolean mayCommit() {
        long committed = getRaftLog().getLastCommittedIndex();
        return getFollower().getMatchIndex() > committed && getRaftLog().getFlushIndex() > committed;
    }

    /** Ratis checks on another thread for new commits, caught-up members, and a leadership transfer. */
    private void report() {
        isUnreported = false;
        getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }

    /** The follower's log ends earlier, or has other entries there. Or the follower is busy with a snapshot, and refuses everything. */
    private void onRefused(Sent sent, long next) {
        round++;
        getFollower().setNextIndex(getNextIndexForInconsistency(sent.first, next));
        if (next >= refusedNext) {
            pause();
        }
        refusedNext = next;
    }

    /** The follower may have stored the entries or not: they are sent again, from the first one that it has not confirmed. */
    private void onLost(Sent sent) {
        isAnswering = false;
        pause();
        if (sent.hasEntries()) {
            round++;
            getFollower()
                    .computeNextIndex(next -> Math.max(getFollower().getMatchIndex() + 1, Math.min(next, sent.first)));
        }
    }

    // Snapshots

    private void onInstallReply(@Nullable InstallSnapshotReplyProto reply, @Nullable IOException failure) {
        isInstalling = false;
        if (!isRunning()) {
            return;
        }
        pause(); // the installation takes time
        if (reply == null) {
            log.debug("{} got no answer", this, failure);
            isAnswering = false;
        } else {
            isAnswering = true;
            getFollower().updateLastRpcResponseTime();
            takeInstallReply(reply);
        }
        scheduleNextIteration();
    }

    private void takeInstallReply(InstallSnapshotReplyProto reply) {
        FollowerInfo follower = getFollower();
        switch (reply.getResult()) {
            case SUCCESS -> follower.setAttemptedToInstallSnapshot();
            case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
                long index = reply.getSnapshotIndex();
                log.debug("{}: the follower has a snapshot up to index {}", this, index);
                round++;
                follower.setSnapshotIndex(index);
                follower.setAttemptedToInstallSnapshot();
                getLeaderState().onFollowerCommitIndex(follower, index);
                if (reply.getResult() == InstallSnapshotResult.SNAPSHOT_INSTALLED
                        && index + 1 >= getRaftLog().getStartIndex()) {
                    notifyStateMachine(InstallSnapshotResult.SUCCESS, index);
                }
            }
            case SNAPSHOT_UNAVAILABLE -> {
                follower.setAttemptedToInstallSnapshot();
                notifyStateMachine(InstallSnapshotResult.SNAPSHOT_UNAVAILABLE, RaftLog.INVALID_LOG_INDEX);
            }
            case NOT_LEADER -> onFollowerTerm(reply.getTerm());
            default -> log.debug("{}: the follower answers {} to a snapshot", this, reply.getResult());
        }
    }

    private void notifyStateMachine(InstallSnapshotResult result, long index) {
        getServer()
                .getStateMachine()
                .event()
                .notifySnapshotInstalled(result, index, getFollower().getPeer());
    }

    // Time

    private boolean isPaused() {
        return System.nanoTime() - pausedUntil < 0;
    }

    /** Heartbeats continue. */
    private void pause() {
        pausedUntil = System.nanoTime() + RETRY_NANOS;
    }

    private boolean isNoticeTime() {
        return noticeAt != NEVER && System.nanoTime() - noticeAt >= 0;
    }

    /** Whether the follower lacks the latest commit index, and no request in flight can carry it. */
    private boolean isCommitNoticeDue() {
        if (!isNoticeTime()) {
            return false;
        }
        if (inFlight > 0) {
            noticeAt = System.nanoTime() + COMMIT_NOTICE_NANOS;
            return false;
        }
        noticeAt = NEVER;
        return getRaftLog().getLastCommittedIndex() > getFollower().getCommitIndex();
    }

    private void scheduleNextIteration() {
        long now = System.nanoTime();
        long wait = TimeUnit.MILLISECONDS.toNanos(Math.max(1, getHeartbeatWaitTimeMs()));
        if (noticeAt != NEVER) {
            wait = Math.min(wait, noticeAt - now);
        }
        if (isPaused()) {
            wait = Math.min(wait, pausedUntil - now);
        }
        long next = now + Math.max(0, wait);
        if (timer != null && timerAt - next <= 0) {
            return; // that timer schedules the next one
        }
        if (timer != null) {
            timer.cancel(false);
        }
        timerAt = next;
        timer = link.loop().schedule(this::onTime, next - now, TimeUnit.NANOSECONDS);
    }

    private void onTime() {
        timer = null;
        if (isRunning()) {
            getLeaderState().checkHealth(getFollower());
            runIteration();
        }
    }
}
