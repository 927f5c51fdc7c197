package io.stanchion.raftsm.ratis;

import io.stanchion.raftsm.model.version.DataFormat;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Raft peer IDs. A peer ID is the node ID, with a suffix after the node has moved or lost its data. Ratis caches the
 * first address of each peer ID until the process exits, so a node with a new address needs a new peer ID.
 */
public final class RaftPeerIds {
    /** Separates node ID and suffix; not allowed in node IDs. */
    private static final char ENDING = '~';

    private static final int ENDING_LENGTH = 8;

    private RaftPeerIds() {}

    /**
     * The ID of the Raft group of a cluster, which is also the name of the directory of its log. It depends on the {@link DataFormat}, so a
     * running node of another format can neither get votes nor replace entries.
     */
    public static UUID groupId(String clusterId) {
        return UUID.nameUUIDFromBytes(
                ("stanchion " + DataFormat.VERSION + " " + clusterId).getBytes(StandardCharsets.UTF_8));
    }

    /** Creates a peer ID that this node never had. */
    public static String newId(String nodeId) {
        return nodeId + ENDING + UUID.randomUUID().toString().substring(0, ENDING_LENGTH);
    }

    public static String nodeId(RaftPeerId raftId) {
        return nodeId(raftId.toString());
    }

    public static String nodeId(RaftPeerProto peer) {
        return nodeId(peer.getId().toStringUtf8());
    }

    private static String nodeId(String raftId) {
        int end = raftId.indexOf(ENDING);
        return end < 0 ? raftId : raftId.substring(0, end);
    }
}
