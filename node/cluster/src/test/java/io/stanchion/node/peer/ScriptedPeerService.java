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
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A node that answers its peers as the test says; what the test has not said, it can't do. */
public final class ScriptedPeerService implements PeerService {
    public volatile Function<ByteString, CompletableFuture<ByteString>> onAppend = batch -> {
        throw new UnsupportedOperationException();
    };
    volatile CheckpointSender.Source checkpoints = () -> {
        throw new UnsupportedOperationException();
    };
    volatile Runnable beforePeerState = () -> {};
    public volatile String leader = "";
    public volatile String readmissionError = "";

    @Override
    public CompletableFuture<ByteString> append(ByteString batch) {
        return onAppend.apply(batch);
    }

    @Override
    public Checkpoint newCheckpoint() throws IOException {
        return checkpoints.newCheckpoint();
    }

    @Override
    public BackupSource backups() {
        throw new UnsupportedOperationException("not in this test");
    }

    @Override
    public PeerStateReply peerState(String nodeId, String directoryId) {
        beforePeerState.run();
        return PeerStateReply.newBuilder()
                .setKnown(nodeId.equals("known"))
                .setDirectoryId("directory ID of " + nodeId + " is " + directoryId)
                .setLeader(leader)
                .build();
    }

    @Override
    public void removeVoter(String nodeId) {}

    @Override
    public void addVoter(Member place) throws IOException {
        if (!readmissionError.isEmpty()) {
            throw new IOException(readmissionError);
        }
    }

    @Override
    public ChangeReply change(ChangeRequest request) {
        return ChangeReply.newBuilder().setDone(request.getChangeCase().name()).build();
    }

    @Override
    public AdminReply onAdminRequest(AdminRequest request) {
        throw new UnsupportedOperationException("not in this test");
    }

    @Override
    public StatusReply status() {
        return StatusReply.newBuilder().setLeader(leader).build();
    }
}
