package io.stanchion.node.peer;

import com.google.protobuf.ByteString;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.peer.ChangeReply;
import io.stanchion.proto.peer.ChangeRequest;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.NodeReport;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The requests that other nodes can make to this one. Any thread may call. */
public interface PeerService {
    /**
     * Forwards a batch to the leader.
     *
     * @param batch a serialized Batch without a time
     * @return the serialized BatchReply; fails if the outcome is unknown
     */
    CompletableFuture<ByteString> append(ByteString batch);

    Checkpoint newCheckpoint() throws IOException;

    BackupSource backups();

    /**
     * Returns what this node knows about the cluster and about it. Afterwards this node remembers the other one.
     *
     * @param directoryId the random ID of the other node's data directory
     */
    PeerStateReply peerState(String nodeId, String directoryId) throws IOException;

    /**
     * Remembers the term and the committed index that another node reports. An empty report is only a query.
     *
     * @return a reply that contains only what was remembered before
     */
    public default PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark reported)
            throws IOException {
        return PeerStateReply.getDefaultInstance();
    }

    /** Receives a committed configuration entry from a node that finds no leader. */
    default void onConfiguration(String nodeId, ByteString entry) throws IOException {}

    /** Answers the report of a node that uses auto configuration with that of this node. */
    default NodeReport discover(NodeReport caller) throws IOException {
        return NodeReport.getDefaultInstance();
    }

    /** Removes a node that has lost its data from the Raft group. Blocks until that is done. */
    void removeVoter(String nodeId) throws IOException;

    /** Adds a node to the Raft group again. Blocks until that is done. */
    void addVoter(Member member) throws IOException;

    /** Makes a change that an operator has requested. Blocks until it is done or refused. */
    ChangeReply change(ChangeRequest request);

    /** The state of this node and the group, for operators. */
    StatusReply status();

    /** Executes an admin request, or replies with the reason for refusing it. Blocks until done. */
    AdminReply onAdminRequest(AdminRequest request);
}
