package io.stanchion.node.peer;

import com.google.protobuf.ByteString;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.peer.ChangeReply;
import io.stanchion.proto.peer.ChangeRequest;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** A node that listens on its peer port and answers operators as it is told to. */
public final class ScriptedNode implements PeerService, AutoCloseable {
    private final PeerServer server;
    private final String nodeId;

    public volatile StatusReply status;
    public volatile Function<ChangeRequest, ChangeReply> onChange =
            request -> ChangeReply.newBuilder().setDone("done").build();

    public volatile Function<AdminRequest, AdminReply> onRequest = request -> AdminReply.getDefaultInstance();

    public volatile Supplier<BackupSource> onBackup = () -> {
        throw new UnsupportedOperationException();
    };

    private ScriptedNode(String clusterId, String nodeId, PeerTls tls) throws IOException {
        this.nodeId = nodeId;
        this.status = StatusReply.newBuilder().setNodeId(nodeId).build();
        this.server = PeerServer.start(clusterId, "127.0.0.1", 0, tls, this, Meshes.withoutPeers(clusterId));
    }

    public static ScriptedNode start(String clusterId, String nodeId) throws IOException {
        return start(clusterId, nodeId, PeerTls.OFF);
    }

    public static ScriptedNode start(String clusterId, String nodeId, PeerTls tls) throws IOException {
        return new ScriptedNode(clusterId, nodeId, tls);
    }

    public int port() {
        return server.port();
    }

    public PeerAddress address() {
        return new PeerAddress("", "127.0.0.1", port());
    }

    public Member member() {
        return Member.newBuilder()
                .setNodeId(nodeId)
                .setHost("127.0.0.1")
                .setPeerPort(port())
                .build();
    }

    public void sees(List<Member> members) {
        status = status.toBuilder()
                .clearMembers()
                .addAllMembers(new ArrayList<>(members))
                .build();
    }

    /** Instead of an answer. */
    public ChangeReply dies() {
        close();
        throw new AssertionError("node " + nodeId + " is dead"); // after an exception it would still answer
    }

    @Override
    public StatusReply status() {
        return status;
    }

    @Override
    public ChangeReply change(ChangeRequest request) {
        return onChange.apply(request);
    }

    @Override
    public AdminReply onAdminRequest(AdminRequest request) {
        return onRequest.apply(request);
    }

    @Override
    public CompletableFuture<ByteString> append(ByteString batch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Checkpoint newCheckpoint() {
        throw new UnsupportedOperationException();
    }

    @Override
    public BackupSource backups() {
        return onBackup.get();
    }

    @Override
    public PeerStateReply peerState(String asking, String directoryId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void removeVoter(String member) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void addVoter(Member place) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        server.close();
    }
}
