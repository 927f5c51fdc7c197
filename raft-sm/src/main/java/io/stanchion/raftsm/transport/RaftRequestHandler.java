package io.stanchion.raftsm.transport;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.raftsm.correction.FollowerSafetyGuard;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Timestamp;

/** Passes the requests of all connections to the server, and those of a leader through {@link FollowerSafetyGuard}. Thread-safe. */
final class RaftRequestHandler {
    /** The part of the pool that is for the entries that the leader has in flight. */
    private static final long IN_FLIGHT_BYTES = 8L << 20;

    private final RaftServer server;
    private final RequestGuard guard;
    private final RaftClientAsynchronousProtocol writes;
    private final ApplyBackpressure backlog;
    private final FollowerSafetyGuard follower;
    private final ElectionMonitor elections;

    RaftRequestHandler(
            RaftServer server,
            RequestGuard guard,
            RaftClientAsynchronousProtocol writes,
            ElectionMonitor elections,
            MemoryPlan memory) {
        this.elections = elections;
        this.backlog = new ApplyBackpressure(
                memory.bytes(MemoryPool.UNAPPLIED_OR_REPUBLISHING) - IN_FLIGHT_BYTES, memory.limitCounters());
        this.server = server;
        this.guard = guard;
        this.writes = writes;
        this.follower = new FollowerSafetyGuard(server);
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
        return writes.submitClientRequestAsync(ClientProtoUtils.toRaftClientRequest(request))
                .thenApply(ClientProtoUtils::toRaftClientReplyProto);
    }

    RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        guard.beforeVote(request);
        Timestamp began = Timestamp.currentTime();
        RequestVoteReplyProto reply = server.requestVote(request);
        elections.onVoted(reply, began.elapsedTimeMs());
        return reply;
    }

    /** May block while the queue of the log is full. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        RaftServer.Division division = divisionOf(request.getServerRequest());
        elections.onAppend(request.getLeaderTerm());
        guard.beforeAppend(division, request);
        return follower.append(division, request).thenCompose(reply -> {
            updateBacklog(division);
            if (request.getEntriesCount() == 0 || reply.getResult() != AppendResult.SUCCESS) {
                return CompletableFuture.completedFuture(reply);
            }
            try {
                guard.beforeConfirm(request.getLeaderTerm(), reply.getMatchIndex());
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
            return backlog.add(request.getEntries(0).getIndex(), reply.getMatchIndex(), request.getSerializedSize())
                    .thenApply(room -> reply);
        });
    }

    InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        RaftServer.Division division = divisionOf(request.getServerRequest());
        guard.beforeInstall(division, request);
        return follower.installSnapshot(division, request);
    }

    private RaftServer.Division divisionOf(RaftRpcRequestProto request) throws IOException {
        return server.getDivision(RaftGroupId.valueOf(request.getRaftGroupId().getId()));
    }

    /**
     * Called for each reply of Ratis, so that heartbeats release the confirmations while no entries arrive. A reply shows that the log is
     * open. The life cycle does not tell: a new member is {@code STARTING} until it has caught up.
     */
    private void updateBacklog(RaftServer.Division division) {
        backlog.update(
                division.getInfo().getLastAppliedIndex(), division.getRaftLog().getLastCommittedIndex());
    }
}
