package io.stanchion.node.system;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.ConnectionFacts;
import io.stanchion.node.log.AuditLog;

/** Disconnects the client with the number {@code cid}. Most client libraries connect again at once. */
final class Kick implements Service {
    private final Envelope envelope;
    private final ConnectionDirectory connections;

    Kick(Envelope envelope, ConnectionDirectory connections) {
        this.envelope = envelope;
        this.connections = connections;
    }

    @Override
    public String answer(Request request) throws FailedRequestException {
        long id = request.options().number("cid");
        ConnectionFacts client = connections.disconnect(id);
        if (client == null) {
            throw new FailedRequestException(FailedRequestException.FAILED, "no such client or leafnode id");
        }
        AuditLog.note(request.who(), "disconnected client " + describe(client));
        return envelope.done();
    }

    static String describe(ConnectionFacts client) {
        String user = client.user().isEmpty() ? "" : ", user " + client.user();
        return client.id() + " (" + client.ip() + ":" + client.port() + user + ")";
    }
}
