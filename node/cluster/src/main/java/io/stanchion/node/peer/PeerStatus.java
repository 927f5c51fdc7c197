package io.stanchion.node.peer;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Another node of the cluster.
 *
 * @param isConnected whether the streams of both directions are open
 * @param since when this node has connected to it; null if it has not
 * @param pendingBytes bytes queued for this node
 * @param received messages for clients that it has sent
 * @param sent messages for its clients
 */
public record PeerStatus(
        String nodeId,
        String host,
        int port,
        boolean isConnected,
        @Nullable Instant since,
        long pendingBytes,
        Count received,
        Count sent) {
    /** A node to which there is no connection yet. */
    static PeerStatus ofUnconnected(PeerAddress address) {
        Count none = new Count(0, 0);
        return new PeerStatus(address.nodeId(), address.host(), address.port(), false, null, 0, none, none);
    }

    /** A number of messages, and the size of their headers and payloads. */
    public record Count(long messages, long bytes) {}
}
