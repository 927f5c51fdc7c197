package io.stanchion.raftsm.transport;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;

/** Sees the requests by which a server votes or changes its log, and refuses one by throwing. Called by several threads. */
public interface RequestGuard {
    /** For a server that trusts its disk and those of its peers. */
    RequestGuard NONE = new RequestGuard() {
        @Override
        public void beforeVote(RequestVoteRequestProto request) {}

        @Override
        public void beforeAppend(RaftServer.Division division, AppendEntriesRequestProto request) {}

        @Override
        public void beforeConfirm(long leaderTerm, long index) {}

        @Override
        public void beforeInstall(RaftServer.Division division, InstallSnapshotRequestProto request) {}

        @Override
        public RequestVoteRequestProto asCandidate(RequestVoteRequestProto request) {
            return request;
        }

        @Override
        public RaftRpcRequestProto asLeader(RaftRpcRequestProto header) {
            return header;
        }
    };

    /** Another server asks for a vote or a pre-vote. */
    void beforeVote(RequestVoteRequestProto request) throws IOException;

    /** Entries or a heartbeat have arrived, and Ratis has not seen them yet. */
    void beforeAppend(RaftServer.Division division, AppendEntriesRequestProto request) throws IOException;

    /** The entries up to this index are on disk, and the leader is about to learn that. */
    void beforeConfirm(long leaderTerm, long index) throws IOException;

    /** A leader tells this server to pull a checkpoint. */
    void beforeInstall(RaftServer.Division division, InstallSnapshotRequestProto request) throws IOException;

    /** This server asks for a vote or a pre-vote, and has voted for itself. Returns the request to send. */
    RequestVoteRequestProto asCandidate(RequestVoteRequestProto request) throws IOException;

    /** Returns the header to send with a request to a follower: the same object, unless the guard adds something. */
    RaftRpcRequestProto asLeader(RaftRpcRequestProto header);
}
