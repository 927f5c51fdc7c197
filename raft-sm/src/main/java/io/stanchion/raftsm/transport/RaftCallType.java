package io.stanchion.raftsm.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/**
 * One kind of request that a Raft server sends to another, and how the other one answers it.
 *
 * <p>Requests and replies travel in the same frame: the length of the rest (4 bytes), the kind (1 byte), the number of the call (8 bytes),
 * then the message in protobuf. A reply has the number of its request.
 */
final class RaftCallType<Q extends MessageLite, A extends MessageLite> {
    /** Instead of a reply: the request failed, and the rest of the frame is the reason in UTF-8. */
    static final int FAILURE = 255;

    /** More than the largest entry or batch of entries. Larger lengths come from clients of other protocols. */
    static final int FRAME_BYTES_MAX = 80 << 20;

    static final int LENGTH_BYTES = 4;

    private static final int HEADER_BYTES = 9;

    static final RaftCallType<AppendEntriesRequestProto, AppendEntriesReplyProto> APPEND_ENTRIES = new RaftCallType<>(
            0,
            AppendEntriesRequestProto.parser(),
            AppendEntriesReplyProto.parser(),
            (raftRequestHandler, request) -> raftRequestHandler
                    .checkAddressee(request.getServerRequest())
                    .append(request));

    static final RaftCallType<RequestVoteRequestProto, RequestVoteReplyProto> REQUEST_VOTE = new RaftCallType<>(
            1,
            RequestVoteRequestProto.parser(),
            RequestVoteReplyProto.parser(),
            (raftRequestHandler, request) -> CompletableFuture.completedFuture(raftRequestHandler
                    .checkAddressee(request.getServerRequest())
                    .requestVote(request)));

    static final RaftCallType<StartLeaderElectionRequestProto, StartLeaderElectionReplyProto> START_ELECTION =
            new RaftCallType<>(
                    2,
                    StartLeaderElectionRequestProto.parser(),
                    StartLeaderElectionReplyProto.parser(),
                    (raftRequestHandler, request) -> CompletableFuture.completedFuture(raftRequestHandler
                            .checkAddressee(request.getServerRequest())
                            .server()
                            .startLeaderElection(request)));

    static final RaftCallType<InstallSnapshotRequestProto, InstallSnapshotReplyProto> INSTALL_SNAPSHOT =
            new RaftCallType<>(
                    3,
                    InstallSnapshotRequestProto.parser(),
                    InstallSnapshotReplyProto.parser(),
                    (raftRequestHandler, request) -> CompletableFuture.completedFuture(raftRequestHandler
                            .checkAddressee(request.getServerRequest())
                            .installSnapshot(request)));

    static final RaftCallType<ReadIndexRequestProto, ReadIndexReplyProto> READ_INDEX = new RaftCallType<>(
            4,
            ReadIndexRequestProto.parser(),
            ReadIndexReplyProto.parser(),
            (raftRequestHandler, request) -> raftRequestHandler
                    .checkAddressee(request.getServerRequest())
                    .server()
                    .readIndexAsync(request));

    /** Keeps an idle connection open, and finds out if it is broken. */
    static final RaftCallType<RaftRpcRequestProto, RaftRpcReplyProto> PING = new RaftCallType<>(
            5,
            RaftRpcRequestProto.parser(),
            RaftRpcReplyProto.parser(),
            (raftRequestHandler, request) -> CompletableFuture.completedFuture(RaftRpcReplyProto.getDefaultInstance()));

    /**
     * The first call on a connection for the log. The answering server moves the connection to the event loop for the log, see {@link
     * LogConnectionMigrator}.
     */
    static final RaftCallType<RaftRpcRequestProto, RaftRpcReplyProto> OPEN_LOG_CONNECTION = new RaftCallType<>(
            7,
            RaftRpcRequestProto.parser(),
            RaftRpcReplyProto.parser(),
            (raftRequestHandler, request) -> CompletableFuture.completedFuture(RaftRpcReplyProto.getDefaultInstance()));

    /** What a follower's clients want to append. The leader answers when it has applied the entry. */
    static final RaftCallType<RaftClientRequestProto, RaftClientReplyProto> SUBMIT = new RaftCallType<>(
            6,
            RaftClientRequestProto.parser(),
            RaftClientReplyProto.parser(),
            (raftRequestHandler, request) ->
                    raftRequestHandler.checkAddressee(request.getRpcRequest()).submit(request));

    private static final List<RaftCallType<?, ?>> KINDS = List.of(
            APPEND_ENTRIES,
            REQUEST_VOTE,
            START_ELECTION,
            INSTALL_SNAPSHOT,
            READ_INDEX,
            PING,
            SUBMIT,
            OPEN_LOG_CONNECTION);

    private final int kind;
    private final Parser<Q> requests;
    private final Parser<A> replies;
    private final Handler<Q, A> handler;

    /** What the receiving server does with a request. */
    private interface Handler<Q, A> {
        CompletableFuture<A> to(RaftRequestHandler raftRequestHandler, Q request) throws IOException;
    }

    private RaftCallType(int kind, Parser<Q> requests, Parser<A> replies, Handler<Q, A> handler) {
        this.kind = kind;
        this.requests = requests;
        this.replies = replies;
        this.handler = handler;
    }

    int kind() {
        return kind;
    }

    /** @throws IOException if there is no such kind */
    static RaftCallType<?, ?> of(int kind) throws IOException {
        if (kind >= KINDS.size()) {
            throw new IOException("unknown request " + kind + "; do all nodes have the same version?");
        }
        return KINDS.get(kind);
    }

    /** Passes the request in {@code body} to the handler. */
    CompletableFuture<A> answer(RaftRequestHandler raftRequestHandler, ByteBuf body) throws IOException {
        return handler.to(raftRequestHandler, parse(requests, body));
    }

    A readReply(ByteBuf body) throws IOException {
        return parse(replies, body);
    }

    private static <T> T parse(Parser<T> parser, ByteBuf body) throws IOException {
        return parser.parseFrom(CodedInputStream.newInstance(body.nioBuffer()));
    }

    /** Returns a frame that the caller owns. */
    static ByteBuf frame(ByteBufAllocator allocator, int kind, long callId, MessageLite message) {
        int bytes = message.getSerializedSize();
        ByteBuf frame = header(allocator, kind, callId, bytes);
        int start = frame.writerIndex();
        CodedOutputStream out = CodedOutputStream.newInstance(frame.nioBuffer(start, bytes));
        try {
            message.writeTo(out);
            out.flush();
        } catch (IOException e) {
            frame.release();
            throw new UncheckedIOException(e); // the buffer has exactly the size of the message
        }
        return frame.writerIndex(start + bytes);
    }

    static ByteBuf failure(ByteBufAllocator allocator, long callId, byte[] reason) {
        return header(allocator, FAILURE, callId, reason.length).writeBytes(reason);
    }

    private static ByteBuf header(ByteBufAllocator allocator, int kind, long callId, int bytes) {
        return allocator
                .ioBuffer(LENGTH_BYTES + HEADER_BYTES + bytes)
                .writeInt(HEADER_BYTES + bytes)
                .writeByte(kind)
                .writeLong(callId);
    }
}
