package io.stanchion.node.peer;

import io.stanchion.proto.peer.MeshFrame;
import java.util.Set;

/** Sends frames to other nodes. A frame may get lost with its connection. Thread-safe; no call blocks. */
public interface MeshFrameSender {
    /** Node IDs of the nodes that are connected in both directions. */
    Set<String> connected();

    /** Sends a frame to a node, if it is connected. */
    void send(String nodeId, MeshFrame frame);

    /** Runs a task on the thread that sends to this node. Returns false if the node is not connected; the task is dropped then. */
    boolean execute(String nodeId, Runnable task);
}
