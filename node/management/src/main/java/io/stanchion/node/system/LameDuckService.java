package io.stanchion.node.system;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.node.audit.AuditLog;

/** Tells the client with the number {@code cid} that this node is about to stop. What the client does then is up to its library. */
record LameDuckService(ServerEnvelopeWriter envelope, ConnectionDirectory connections) implements SystemService {
    @Override
    public String answer(SystemRequest request) throws FailedRequestException {
        ConnectionStatus client = connections.sendLameDuckInfo(request.options().number("cid"));
        if (client == null) {
            throw new FailedRequestException(FailedRequestException.FAILED, "no such client id");
        }
        AuditLog.note(request.caller(), "asked client " + KickService.describe(client) + " to connect to another node");
        return envelope.done();
    }
}
