package io.stanchion.raftsm.transport;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Passes the requests of all connections to the server.
 *
 * <p>It confirms entries only when they are on this node's disk. A leader that has lost a connection sends entries
 * again. If Ratis finds them in its log already, it answers at once, although the first write may still be in flight
 * to the disk. The leader would then count this node, and acknowledge messages that a power failure can lose. Therefore
 * appends are confirmed in the order in which they came, over all connections. Thread-safe.
 */
final class RaftRequestHandler {
    private static final long UNAPPLIED_BYTES_MAX = 32 << 20;

    private final RaftServer server;
    private final ApplyBacklog backlog = new ApplyBacklog(UNAPPLIED_BYTES_MAX);
    private final ReentrantLock order = new ReentrantLock();

    /** Completes when all appends so far have ended, successfully or not. Guarded by {@link #order}. */
    private CompletableFuture<Void> appended = CompletableFuture.completedFuture(null);

    RaftRequestHandler(RaftServer server) {
        this.server = server;
    }

    RaftServer server() {
        return server;
    }

    /**
     * Returns this handler if the request is for its server. A cluster that was restored from a backup can have the
     * address of a member of the old cluster. If the old cluster still runs, its leader sends entries to that address,
     * under the peer ID of the old member.
     *
     * @throws IOException if the request is for a server with another peer ID
     */
    RaftRequestHandler checkAddressee(RaftRpcRequestProto request) throws IOException {
        if (!request.getReplyId().equals(server.getId().toByteString())) {
            throw new IOException("this is " + server.getId() + ", not "
                    + request.getReplyId().toStringUtf8());
        }
        return this;
    }

    /** Appends what another server's clients have sent, if this one leads. May block while the queue of the log is full. */
    CompletableFuture<RaftClientReplyProto> submit(RaftClientRequestProto request) throws IOException {
        RaftClientRequest write = ClientProtoUtils.toRaftClientRequest(request);
        // through the division: the server-level call hands each request to another thread and waits for it
        return ((RaftClientAsynchronousProtocol) server.getDivision(write.getRaftGroupId()))
                .submitClientRequestAsync(write)
                .thenApply(ClientProtoUtils::toRaftClientReplyProto);
    }

    /** May block while the queue of the log is full. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto received) throws IOException {
        AppendEntriesRequestProto request = withSafeCommitIndex(received);
        RaftServer.Division division = divisionOf(request.getServerRequest());
        if (request.getEntriesCount() == 0) {
            return server.appendEntriesAsync(request).thenApply(reply -> {
                updateBacklog(division);
                return reply;
            });
        }
        order.lock();
        try {
            CompletableFuture<AppendEntriesReplyProto> reply = OverlappingAppends.append(server, division, request);
            appended = CompletableFuture.allOf(appended, reply).handle((done, failure) -> null);
            return appended.thenCompose(done -> reply).thenCompose(ready -> confirm(division, request, ready));
        } finally {
            order.unlock();
        }
    }

    /** Ratis 3.3.0 adopts the configuration in the request even if it refuses the sender as a deposed leader. */
    InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        boolean isDeposed = request.getLeaderTerm() < termOf(divisionOf(request.getServerRequest()));
        return server.installSnapshot(
                isDeposed
                        ? request.toBuilder()
                                .clearLastRaftConfigurationLogEntryProto()
                                .build()
                        : request);
    }

    private RaftServer.Division divisionOf(RaftRpcRequestProto request) throws IOException {
        return server.getDivision(RaftGroupId.valueOf(request.getRaftGroupId().getId()));
    }

    /** Takes the lock of Ratis, under which a vote first reads the log and then changes the term. */
    private static long termOf(RaftServer.Division division) {
        synchronized (division) {
            return division.getInfo().getCurrentTerm();
        }
    }

    /**
     * A follower may commit only entries that the request shows to match the leader's (Raft paper, figure 2). If a request has no previous
     * entry, Ratis 3.3.0 commits one entry more. That entry may be from a deposed leader; the follower could then never replace it, and would
     * accept no further entries. The next request brings the commit index.
     */
    private static AppendEntriesRequestProto withSafeCommitIndex(AppendEntriesRequestProto request) {
        return request.hasPreviousLog()
                ? request
                : request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
    }

    /**
     * Called for each reply of Ratis, so that heartbeats release the confirmations while no entries arrive. A reply shows that the log is
     * open. The life cycle does not tell: a new member is {@code STARTING} until it has caught up.
     */
    private void updateBacklog(RaftServer.Division division) {
        backlog.update(
                division.getInfo().getLastAppliedIndex(), division.getRaftLog().getLastCommittedIndex());
    }

    private CompletableFuture<AppendEntriesReplyProto> confirm(
            RaftServer.Division division, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        updateBacklog(division);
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
        return backlog.add(request.getEntries(0).getIndex(), reply.getMatchIndex(), request.getSerializedSize())
                .thenApply(room -> reply);
    }
}
