package io.stanchion.node.peer;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.peer.AppendRequest;
import io.stanchion.proto.peer.CheckpointChunk;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.MemberReply;
import io.stanchion.proto.peer.MemberRequest;
import io.stanchion.proto.peer.PeerGrpc;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.PeerStateRequest;
import io.stanchion.proto.peer.PullRequest;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.store.CheckpointSource;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;

/** Requests to other nodes, apart from the mesh. Thread-safe. */
public final class PeerCalls implements CheckpointSource {
    private static final long PEER_STATE_MILLIS_MIN = 1_000;
    private static final long PEER_STATE_MILLIS_MAX = 10_000;
    private static final long CHANGE_SECONDS = 300;
    private static final long OPERATE_SECONDS = 10;
    private static final long APPEND_SECONDS = 10;

    private final LocalIdentity self;
    private final PeerChannels channels;

    /** By node ID: how long the last {@link #peerState} took, if it was answered. */
    private final Map<String, Long> replyMillis = new ConcurrentHashMap<>();

    public PeerCalls(LocalIdentity self, PeerChannels channels) {
        this.self = self;
        this.channels = channels;
    }

    /**
     * Sends a batch for the log. Blocks until it is applied, for ten seconds at most.
     *
     * @param nodeId any member
     * @param batch a serialized Batch without a time
     * @return a serialized BatchReply
     * @throws IOException if the outcome is unknown. Send the same batch again: it is applied only once.
     */
    public ByteString append(String nodeId, ByteString batch) throws IOException {
        try {
            return PeerGrpc.newBlockingStub(channel(nodeId))
                    .withDeadlineAfter(APPEND_SECONDS, TimeUnit.SECONDS)
                    .append(AppendRequest.newBuilder().setBatch(batch).build())
                    .getReply();
        } catch (StatusRuntimeException e) {
            throw failed(nodeId, e);
        }
    }

    /**
     * Asks a node what it knows about the cluster and about this node. Blocks for a second at most, so that a frozen node does not hold up the
     * caller. A node whose last reply came late gets three times as long as that reply took, up to ten seconds.
     */
    public PeerStateReply peerState(String nodeId, String directoryId) throws IOException {
        return peerState(nodeId, peerStateRequest(directoryId).build());
    }

    /** As {@link #peerState}, and reports this node's term and committed index, which the other node remembers. */
    public PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark own) throws IOException {
        return peerState(nodeId, peerStateRequest(directoryId).setWatermark(own).build());
    }

    /** Sends a committed configuration entry. Blocks like {@link #peerState}. */
    public void sendConfiguration(String nodeId, String directoryId, ByteString entry) throws IOException {
        peerState(nodeId, peerStateRequest(directoryId).setConfiguration(entry).build());
    }

    private PeerStateRequest.Builder peerStateRequest(String directoryId) {
        return PeerStateRequest.newBuilder()
                .setProtocol(PeerProtocol.VERSION)
                .setClusterId(self.clusterId())
                .setNodeId(self.nodeId())
                .setDirectoryId(directoryId);
    }

    private PeerStateReply peerState(String nodeId, PeerStateRequest request) throws IOException {
        ManagedChannel channel = channel(nodeId);
        long waitMillis = Math.max(PEER_STATE_MILLIS_MIN, 3 * replyMillis.getOrDefault(nodeId, 0L));
        try {
            channel.resetConnectBackoff();
            PeerStateReply reply = timedPeerState(nodeId, channel, request).get(waitMillis, TimeUnit.MILLISECONDS);
            if (!reply.getNodeId().isEmpty() && !reply.getNodeId().equals(nodeId)) {
                throw new IOException("node " + reply.getNodeId() + " answers at the address of node " + nodeId);
            }
            String objection = PeerProtocol.check(nodeId, reply.getProtocol());
            if (!objection.isEmpty()) {
                throw new IOException(objection);
            }
            return reply;
        } catch (ExecutionException e) {
            throw failed(nodeId, Status.fromThrowable(e).asRuntimeException());
        } catch (TimeoutException e) {
            throw new IOException("node " + nodeId + " did not answer within " + waitMillis + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for node " + nodeId);
        }
    }

    /** The call continues when its caller stops waiting, because only a late reply tells a slow node from a frozen one. */
    private CompletableFuture<PeerStateReply> timedPeerState(
            String nodeId, ManagedChannel channel, PeerStateRequest request) {
        long began = System.nanoTime();
        CompletableFuture<PeerStateReply> answer = new CompletableFuture<>();
        StreamObserver<PeerStateReply> observer = new StreamObserver<>() {
            @Override
            public void onNext(PeerStateReply reply) {
                replyMillis.put(nodeId, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
                answer.complete(reply);
            }

            @Override
            public void onError(Throwable failure) {
                replyMillis.remove(nodeId);
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        };
        PeerGrpc.newStub(channel)
                .withDeadlineAfter(PEER_STATE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .peerState(request, observer);
        return answer;
    }

    /** Asks the leader to remove this node from the Raft group. Blocks until that is done. */
    public void removeVoter(String leader) throws IOException {
        ask(leader, Member.getDefaultInstance(), PeerGrpc.PeerBlockingStub::removeVoter);
    }

    /**
     * Asks the leader to add this node to the Raft group. Blocks until that is done.
     *
     * @param member the present address of this node
     */
    public void addVoter(String leader, Member member) throws IOException {
        ask(leader, member, PeerGrpc.PeerBlockingStub::addVoter);
    }

    private void ask(
            String leader, Member member, BiFunction<PeerGrpc.PeerBlockingStub, MemberRequest, MemberReply> change)
            throws IOException {
        MemberRequest request = MemberRequest.newBuilder()
                .setClusterId(self.clusterId())
                .setNodeId(self.nodeId())
                .setSelf(member)
                .build();
        MemberReply reply;
        try {
            reply = change.apply(
                    PeerGrpc.newBlockingStub(channel(leader)).withDeadlineAfter(CHANGE_SECONDS, TimeUnit.SECONDS),
                    request);
        } catch (StatusRuntimeException e) {
            throw failed(leader, e);
        }
        if (!reply.getError().isEmpty()) {
            throw new IOException("node " + leader + ": " + reply.getError());
        }
    }

    /** Forwards an admin request to the leader. Blocks until the leader answers. */
    public AdminReply sendAdminRequest(String leader, AdminRequest request) throws IOException {
        try {
            return PeerGrpc.newBlockingStub(channel(leader))
                    .withDeadlineAfter(OPERATE_SECONDS, TimeUnit.SECONDS)
                    .admin(request.toBuilder().setClusterId(self.clusterId()).build());
        } catch (StatusRuntimeException e) {
            throw failed(leader, e);
        }
    }

    @Override
    public LogPosition pull(String nodeId, long atLeastIndex, Path target) throws IOException {
        PullRequest request = PullRequest.newBuilder()
                .setClusterId(self.clusterId())
                .setNodeId(self.nodeId())
                .setAtLeastIndex(Math.max(0, atLeastIndex))
                .build();
        ManagedChannel channel = channel(nodeId);
        // If this side fails, the sender must be told to stop, because it can hold only a few checkpoints at a time.
        try (Context.CancellableContext pulling = Context.current().withCancellation();
                CheckpointReceiver files = new CheckpointReceiver(target)) {
            Iterator<CheckpointChunk> chunks = chunks(pulling, channel, request);
            while (chunks.hasNext()) {
                files.accept(chunks.next());
            }
            return files.end();
        } catch (StatusRuntimeException e) {
            throw failed(nodeId, e);
        }
    }

    private static Iterator<CheckpointChunk> chunks(Context pulling, ManagedChannel channel, PullRequest request) {
        Context before = pulling.attach();
        try {
            return PeerGrpc.newBlockingStub(channel).pullCheckpoint(request);
        } finally {
            pulling.detach(before);
        }
    }

    /** Converts the failure without its cause, which would add a stack trace to the log line. */
    private static IOException failed(String nodeId, StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String description = status.getDescription();
        return new IOException(
                "node " + nodeId + ": " + status.getCode() + (description == null ? "" : ": " + description), failure);
    }

    private ManagedChannel channel(String nodeId) throws IOException {
        ManagedChannel channel = channels.to(nodeId);
        if (channel == null) {
            throw new IOException("node " + nodeId + " is not among the peers");
        }
        return channel;
    }
}
