package io.stanchion.node.system;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.ConnectionFacts;
import io.stanchion.node.log.AuditLog;

/** Tells the client with the number {@code cid} that this node is about to stop. What the client does then is up to its library. */
final class LameDuck implements Service {
    private final Envelope envelope;
    private final ConnectionDirectory connections;

    LameDuck(Envelope envelope, ConnectionDirectory connections) {
        this.envelope = envelope;
        this.connections = connections;
    }

    @Override
    public String answer(Request request) throws FailedRequestException {
        ConnectionFacts client = connections.askToLeave(request.options().number("cid"));
        if (client == null) {
            throw new FailedRequestException(FailedRequestException.FAILED, "no such client id");
        }
        AuditLog.note(request.who(), "asked client " + Kick.describe(client) + " to connect to another node");
        return envelope.done();
    }
}
