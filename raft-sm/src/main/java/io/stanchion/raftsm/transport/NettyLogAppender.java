package io.stanchion.raftsm.transport;

import io.netty.util.concurrent.ScheduledFuture;
import io.stanchion.raftsm.correction.CorrectedLogAppender;
import io.stanchion.raftsm.correction.LogReader;
import io.stanchion.raftsm.transport.FollowerProgress.Sent;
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
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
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
 * <p>{@link FollowerProgress} decides whether entries may be sent, and {@link CommitIndexPacer} when the commit index is. This class reads the
 * log, sends, and passes the replies to Ratis. Owned by that event loop, except where a comment says "any thread".
 */
final class NettyLogAppender extends CorrectedLogAppender {
    private static final Logger log = LoggerFactory.getLogger(NettyLogAppender.class);

    private final RaftPeerClient link;
    private final LogReader reader;
    private final RequestGuard guard;
    private final LeaseConfirmations confirmations;
    private final ElectionBackoff backoff;

    /** Any thread. */
    private final AtomicLong nextCallId = new AtomicLong();

    /** Any thread. Whether an iteration that will see the latest entry is already scheduled. */
    private final AtomicBoolean woken = new AtomicBoolean();

    private final FollowerProgress progress = new FollowerProgress(System.nanoTime());
    private final CommitIndexPacer notices = new CommitIndexPacer(System.nanoTime());

    /** Whether another thread is reading {@link #oldEntries}. No entries are sent meanwhile, whatever the state of the follower. */
    private boolean isReading;

    /** Read from the disk, and not sent yet. */
    private List<LogEntryProto> oldEntries = List.of();

    private @Nullable ScheduledFuture<?> timer;
    private long timerAt;

    NettyLogAppender(
            RaftServer.Division server,
            LeaderState leader,
            FollowerInfo follower,
            RaftPeerClient link,
            LogReader reader,
            LeaseConfirmations confirmations,
            ElectionBackoff backoff,
            RequestGuard guard) {
        super(server, leader, follower);
        this.link = link;
        this.reader = reader;
        this.guard = guard;
        this.confirmations = confirmations;
        this.backoff = backoff;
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
            execute(this::runIteration);
        }
    }

    /** Any thread. Sends the present commit index without the usual delay. */
    void announceCommit() {
        execute(() -> {
            notices.expedite(getRaftLog().getLastCommittedIndex());
            runIteration();
        });
    }

    private void execute(Runnable task) {
        try {
            link.loop().execute(task);
        } catch (RejectedExecutionException e) {
            log.debug("{} ends, because this server is stopping", this);
        }
    }

    /**
     * Counts from the send time of the last answered request. Ratis counts from the reply, so it sends nothing while replies arrive. With a round
     * trip of 800 ms, the follower would then hear nothing for 950 ms.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long interval = backoff.heartbeatMillis();
        long untilDue =
                interval - getFollower().getLastRespondedAppendEntriesSendTime().elapsedTimeMs();
        long untilAllowed =
                interval / 2 - getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
        return Math.min(
                Math.max(untilDue, untilAllowed), super.getHeartbeatWaitTimeMs()); // Ratis may demand one at once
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
        return progress.hasEntriesInFlight();
    }

    private void runIteration() {
        assert link.loop().inEventLoop();
        woken.set(false);
        if (!isRunning()) {
            return;
        }
        try {
            long now = System.nanoTime();
            if (notices.isReportDue(now)) {
                report();
            }
            boolean isHeartbeatDue = getHeartbeatWaitTimeMs() <= 0;
            if (isHeartbeatDue || isCommitNoticeDue(now)) {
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
            progress.pause(System.nanoTime());
        }
    }

    /** Returns whether there may be more to send. */
    private boolean sendEntries() throws IOException {
        if (isReading || !progress.maySend(System.nanoTime()) || !hasAppendEntries()) {
            return false;
        }
        TermIndex firstAvailable = shouldNotifyToInstallSnapshot();
        if (firstAvailable != null) {
            progress.onSnapshotRequested();
            link.send(
                    RaftCallType.INSTALL_SNAPSHOT,
                    guarded(newInstallSnapshotNotificationRequest(firstAvailable)),
                    this::onInstallReply);
            return false;
        }
        if (progress.isWindowFull()) {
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
        send(notices.tryPiggyback(System.nanoTime()) ? request : withoutCommit(request), false);
        return true;
    }

    private static AppendEntriesRequestProto withoutCommit(AppendEntriesRequestProto request) {
        return request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
    }

    private void readOldEntries(long first) {
        isReading = true;
        var unused = reader.readFromDisk(first).whenCompleteAsync(this::onOldEntries, link.loop());
    }

    private void onOldEntries(@Nullable List<LogEntryProto> entries, @Nullable Throwable failure) {
        assert link.loop().inEventLoop();
        isReading = false;
        if (entries == null) {
            onUnreadable(failure);
        } else if (entries.isEmpty()) {
            progress.pause(System.nanoTime()); // the log was purged meanwhile
        } else {
            oldEntries = entries;
        }
        runIteration();
    }

    private void send(AppendEntriesRequestProto request, boolean isUrgent) {
        int count = request.getEntriesCount();
        Sent sent = new Sent(
                progress.round(),
                count == 0 ? RaftLog.INVALID_LOG_INDEX : request.getEntries(0).getIndex(),
                request.getSerializedSize(),
                Timestamp.currentTime());
        getFollower().updateLastRpcSendTime(count == 0);
        Listener<AppendEntriesReplyProto> listener = (reply, failure) -> onAppendReply(sent, reply, failure);
        if (isUrgent) {
            link.sendUrgently(RaftCallType.APPEND_ENTRIES, guarded(request), (reply, failure) -> {
                if (reply != null) {
                    backoff.onDelay("the reply to a heartbeat", sent.time().elapsedTimeMs());
                }
                listener.accept(reply, failure);
            });
        } else {
            link.send(RaftCallType.APPEND_ENTRIES, guarded(request), listener);
        }
        progress.onSent(sent);
        if (count > 0) {
            getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
        }
    }

    private void onAppendReply(Sent sent, @Nullable AppendEntriesReplyProto reply, @Nullable IOException failure) {
        assert link.loop().inEventLoop();
        progress.release(sent);
        if (!isRunning()) {
            return;
        }
        if (reply == null) {
            log.debug("{} got no answer", this, failure);
            if (progress.onLost(sent, System.nanoTime())) {
                rewindTo(sent.first());
            }
            scheduleNextIteration();
            return;
        }
        progress.onAnswered();
        getFollower().updateLastRespondedAppendEntriesSendTime(sent.time());
        getFollower().updateLastRpcResponseTime();
        confirmations.onReply(getFollowerId(), reply.getResult(), sent.time());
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
                    progress.onMatched();
                    notices.onMatched(System.nanoTime());
                    follower.updateNextIndex(reply.getMatchIndex() + 1);
                    if (mayCommit() || getLeaderState().isFollowerBootstrapping(follower)) {
                        report();
                    }
                }
            }
            case NOT_LEADER -> {
                return !onFollowerTerm(reply.getTerm());
            }
            case INCONSISTENCY -> {
                if (progress.onRefused(sent, reply.getNextIndex(), System.nanoTime())) {
                    follower.setNextIndex(getNextIndexForInconsistency(sent.first(), reply.getNextIndex()));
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
        notices.onReported();
        getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }

    /** The follower may have stored the entries or not: they are sent again, from the first one that it has not confirmed. */
    private void rewindTo(long first) {
        getFollower().computeNextIndex(next -> Math.max(getFollower().getMatchIndex() + 1, Math.min(next, first)));
    }

    // Snapshots

    private void onInstallReply(@Nullable InstallSnapshotReplyProto reply, @Nullable IOException failure) {
        assert link.loop().inEventLoop();
        progress.onSnapshotRequestEnded(System.nanoTime());
        if (!isRunning()) {
            return;
        }
        if (reply == null) {
            log.debug("{} got no answer", this, failure);
        } else {
            progress.onAnswered();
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
                progress.onSnapshotInstalled();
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

    /** Whether the follower lacks the latest commit index, and either a client waits for it or no request in flight can carry it. */
    private boolean isCommitNoticeDue(long now) {
        return (notices.tryExpeditedHeartbeat(getFollower().getMatchIndex()) || notices.tryHeartbeat(progress, now))
                && getRaftLog().getLastCommittedIndex() > getFollower().getCommitIndex();
    }

    private void scheduleNextIteration() {
        long now = System.nanoTime();
        long wait = TimeUnit.MILLISECONDS.toNanos(Math.max(1, getHeartbeatWaitTimeMs()));
        wait = Math.min(wait, Math.min(notices.nanosUntilDue(now), progress.nanosUntilResumed(now)));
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
        assert link.loop().inEventLoop();
        timer = null;
        if (isRunning()) {
            getLeaderState().checkHealth(getFollower());
            runIteration();
        }
    }

    private AppendEntriesRequestProto guarded(AppendEntriesRequestProto request) {
        RaftRpcRequestProto header = guard.asLeader(request.getServerRequest());
        return header.equals(request.getServerRequest())
                ? request
                : request.toBuilder().setServerRequest(header).build();
    }

    private InstallSnapshotRequestProto guarded(InstallSnapshotRequestProto request) {
        return request.toBuilder()
                .setServerRequest(guard.asLeader(request.getServerRequest()))
                .build();
    }
}
