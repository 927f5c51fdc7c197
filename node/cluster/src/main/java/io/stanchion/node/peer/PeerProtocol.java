package io.stanchion.node.peer;

import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.raftsm.model.version.DataFormat;
import org.slf4j.LoggerFactory;

/**
 * The version of the frames between nodes. It is the {@link DataFormat}, because replicas must apply their log by the same rules. The later
 * build decides whether two nodes can work together, so a higher version is accepted.
 */
final class PeerProtocol {
    static final int VERSION = DataFormat.VERSION;

    private static final RateLimitedLogger errors =
            new RateLimitedLogger(LoggerFactory.getLogger(PeerProtocol.class)::error);

    private PeerProtocol() {}

    /** Logs and returns why a peer is refused, in a sentence; empty if it is accepted. */
    static String check(String nodeId, int version) {
        if (version >= VERSION) {
            return "";
        }
        String reason = "node " + nodeId + " runs an earlier build that cannot be in one cluster with this build;"
                + " run that build on all nodes, or found a new cluster with empty data directories";
        errors.write("{}", reason);
        return reason;
    }
}
