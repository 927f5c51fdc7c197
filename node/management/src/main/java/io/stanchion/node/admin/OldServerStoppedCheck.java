package io.stanchion.node.admin;

import io.stanchion.proto.admin.Refused;

/**
 * Keeps a cluster waiting for its import while the old server still answers at the same NATS server. Clients would reach both servers, and the
 * import would lack what the old server has stored since.
 */
public record OldServerStoppedCheck(ImportClientGate importWait, Probe oldServer) {
    /** Looks for another streaming server with the ID of this cluster. */
    @FunctionalInterface
    public interface Probe {
        boolean answers() throws InterruptedException;
    }

    void check() throws AdminException, InterruptedException {
        if (importWait.isWaiting() && oldServer.answers()) {
            throw new AdminException(
                    Refused.INVALID,
                    "the cluster keeps waiting, because another streaming server with its cluster ID answers at the NATS"
                            + " server; stop the old server, and import again");
        }
    }
}
