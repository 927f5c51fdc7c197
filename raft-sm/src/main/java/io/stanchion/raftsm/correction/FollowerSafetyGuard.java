package io.stanchion.raftsm.correction;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Passes the requests of a leader to Ratis so that the follower keeps the rules of Raft. The monitor of a division is the lock under which Ratis
 * votes and changes its term and role. Thread-safe.
 */
public final class FollowerSafetyGuard {
    /** The term in a notification that only continues a download. The state machine must begin none for it: the last one has just failed. */
    public static final long CONTINUATION_TERM = -1;

    private final RaftServer server;
    private final ReentrantLock order = new ReentrantLock();

    /** Completes when all appends so far have ended, successfully or not. Guarded by {@link #order}. */
    private CompletableFuture<Void> appended = CompletableFuture.completedFuture(null);

    /** The index in the notification whose snapshot is not installed yet; otherwise -1. The field of Ratis, from the first notification on. */
    private volatile AtomicLong installIndex = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

    /** @param server has the properties of {@link RatisRequirements#configure} */
    public FollowerSafetyGuard(RaftServer server) {
        this.server = server;
    }

    /**
     * Confirms entries only when they are on this node's disk. A leader that has lost a connection sends entries again. If Ratis finds them in its
     * log, it answers at once, although the first write may still be in flight. The leader would then acknowledge messages that a power failure
     * can lose. So appends are confirmed in the order in which they came, over all connections.
     *
     * <p>May block while the queue of the log is full.
     */
    public CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer.Division division, AppendEntriesRequestProto received) throws IOException {
        continueInstall(division, received);
        AppendEntriesRequestProto request = withSafeCommitIndex(received);
        if (request.getEntriesCount() == 0) {
            return server.appendEntriesAsync(request);
        }
        order.lock();
        try {
            CompletableFuture<AppendEntriesReplyProto> reply = appendEntries(division, request);
            appended = CompletableFuture.allOf(appended, reply).handle((done, failure) -> null);
            return appended.thenCompose(done -> reply).thenCompose(ready -> confirm(division, request, ready));
        } finally {
            order.unlock();
        }
    }

    /**
     * Ratis refuses entries from the start of a download until a further notification installs the snapshot. A new leader whose log is long
     * enough never sends one. So its appends count as notifications. The snapshot holds only entries that the new leader has too.
     */
    private void continueInstall(RaftServer.Division division, AppendEntriesRequestProto append) throws IOException {
        long index = installIndex.get();
        if (index != RaftLog.INVALID_LOG_INDEX) {
            InstallSnapshotRequestProto notification = InstallSnapshotRequestProto.newBuilder()
                    .setServerRequest(append.getServerRequest())
                    .setLeaderTerm(append.getLeaderTerm())
                    .setNotification(NotificationProto.newBuilder()
                            .setFirstAvailableTermIndex(TermIndexProto.newBuilder()
                                    .setTerm(CONTINUATION_TERM)
                                    .setIndex(index)))
                    .build();
            installSnapshot(division, notification);
        }
    }

    /**
     * A follower may commit only entries that the request shows to match the leader's (Raft paper, figure 2). If a request has no previous
     * entry, Ratis commits one entry more. That entry may be from a deposed leader; the follower could then never replace it, and would
     * accept no further entries. The next request brings the commit index.
     */
    private static AppendEntriesRequestProto withSafeCommitIndex(AppendEntriesRequestProto request) {
        return request.hasPreviousLog()
                ? request
                : request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
    }

    private CompletableFuture<AppendEntriesReplyProto> appendEntries(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        if (!division.getInfo().isFollower()) { // the log of a leader may still grow
            stepDown(request.getServerRequest(), request.getLeaderTerm());
        } else if (request.getEntries(0).getIndex() >= division.getRaftLog().getNextIndex()) {
            return server.appendEntriesAsync(request);
        }
        synchronized (division) {
            checkFollower(division);
            return OverlappingAppendFix.append(server, division.getRaftLog(), request);
        }
    }

    private static CompletableFuture<AppendEntriesReplyProto> confirm(
            RaftServer.Division division, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        if (reply.getResult() != AppendResult.SUCCESS) {
            return CompletableFuture.completedFuture(reply);
        }
        // Ratis checks the term before it appends. A vote in between has not seen the entries, so they must not count.
        long term = termOf(division);
        if (term > request.getLeaderTerm()) {
            return CompletableFuture.completedFuture(reply.toBuilder()
                    .setResult(AppendResult.NOT_LEADER)
                    .setTerm(term)
                    .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                    .build());
        }
        long onDisk = division.getRaftLog().getFlushIndex();
        if (onDisk < reply.getMatchIndex()) { // an earlier write of the same entries has failed
            return CompletableFuture.failedFuture(new IOException(
                    "entry " + reply.getMatchIndex() + " is not on disk, only those up to " + onDisk + " are"));
        }
        return CompletableFuture.completedFuture(reply);
    }

    /** Takes the lock of Ratis, under which a vote first reads the log and then changes the term. */
    private static long termOf(RaftServer.Division division) {
        synchronized (division) {
            return division.getInfo().getCurrentTerm();
        }
    }

    /**
     * Ratis adopts the configuration in every notification, and forgets all later ones. So the configuration is removed from an outdated
     * notification. The lock is held until Ratis returns, because a vote or an append could make the notification outdated meanwhile.
     */
    public InstallSnapshotReplyProto installSnapshot(RaftServer.Division division, InstallSnapshotRequestProto request)
            throws IOException {
        if (!division.getInfo().isFollower()) {
            stepDown(request.getServerRequest(), request.getLeaderTerm());
        }
        synchronized (division) {
            if (request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
                return server.installSnapshot(withoutConfiguration(request));
            }
            checkFollower(division);
            installIndex = installIndexOf(division);
            InstallSnapshotRequestProto eligible = withIndexAtLeast(installIndex.get(), request);
            return server.installSnapshot(isOvertaken(division, eligible) ? withoutConfiguration(eligible) : eligible);
        }
    }

    private static AtomicLong installIndexOf(RaftServer.Division division) {
        try {
            Object handler = PrivateFields.read(division, "snapshotInstallationHandler");
            return (AtomicLong) PrivateFields.read(handler, "inProgressInstallSnapshotIndex");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot follow the snapshot downloads of this version of Ratis", e);
        }
    }

    /** Ratis throws if a notification names a lower index than the one that began the download. That of a new leader can. */
    private static InstallSnapshotRequestProto withIndexAtLeast(long index, InstallSnapshotRequestProto request) {
        InstallSnapshotRequestProto.Builder raised = request.toBuilder();
        TermIndexProto.Builder first = raised.getNotificationBuilder().getFirstAvailableTermIndexBuilder();
        first.setIndex(Math.max(index, first.getIndex()));
        return raised.build();
    }

    /** Whether the log has a later configuration of the same leader: the notification was delayed on an old connection. */
    private static boolean isOvertaken(RaftServer.Division division, InstallSnapshotRequestProto request) {
        long index = division.getRaftConf().getLogEntryIndex();
        return index > request.getLastRaftConfigurationLogEntryProto().getIndex()
                && TermIndex.valueOf(request.getLeaderTerm(), index)
                        .equals(division.getRaftLog().getTermIndex(index));
    }

    private static InstallSnapshotRequestProto withoutConfiguration(InstallSnapshotRequestProto request) {
        return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }

    /**
     * Makes a leader or candidate a follower with a heartbeat, unless the sender is deposed. The caller must not hold the lock: Ratis waits for the
     * threads of the old role, which need it.
     */
    private void stepDown(RaftRpcRequestProto sender, long term) throws IOException {
        var unused = server.appendEntriesAsync(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(sender)
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .setInitializing(true) // otherwise a new member would take itself for caught up
                .build());
    }

    /** The sender tries again. */
    private void checkFollower(RaftServer.Division division) throws IOException {
        if (!division.getInfo().isFollower()) {
            throw new IOException(server.getId() + " is not a follower");
        }
    }
}
