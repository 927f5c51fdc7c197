package io.stanchion.node.peer;

import io.stanchion.gateway.service.RateLimitedLogger;
import org.slf4j.LoggerFactory;

/**
 * The version of the frames between nodes. It grows only when a build stops supporting the frames of earlier builds. The later build decides
 * whether two nodes can work together, so a higher version is accepted.
 */
final class PeerProtocol {
    static final int VERSION = 1;

    private static final RateLimitedLogger errors =
            new RateLimitedLogger(LoggerFactory.getLogger(PeerProtocol.class)::error);

    private PeerProtocol() {}

    /** Logs and returns why a peer is refused, in a sentence; empty if it is accepted. */
    static String check(String nodeId, int version) {
        if (version >= VERSION) {
            return "";
        }
        String reason = "node " + nodeId + " runs an earlier build that cannot be in one cluster with this build;"
                + " stop all nodes, then start all of them with the new build and their present data directories";
        errors.write("{}", reason);
        return reason;
    }
}
