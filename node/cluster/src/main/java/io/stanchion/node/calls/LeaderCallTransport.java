package io.stanchion.node.calls;

import io.stanchion.node.peer.MeshConnection;
import io.stanchion.proto.jetstream.LeaderFrame;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The mesh, as the calls to the leader use it. Thread-safe; no call blocks. */
public interface LeaderCallTransport {
    /** Node IDs of the nodes that are connected in both directions. */
    Set<String> connected();

    /** Null unless the node is connected in both directions. */
    @Nullable
    MeshConnection connection(String nodeId);

    /** Sends a frame to a node, if it is connected. */
    void send(String nodeId, LeaderFrame frame);

    /** Runs a task on the thread that sends to this node. Returns false if the node is not connected; the task is dropped then. */
    boolean execute(String nodeId, Runnable task);
}
