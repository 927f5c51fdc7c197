package io.stanchion.node.system;

import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.node.audit.AuditLog;
import io.stanchion.node.monitor.NodeView;

/** Disconnects the client or the leaf link with the number {@code cid}. Spokes and most client libraries connect again. */
record KickService(ServerEnvelopeWriter envelope, NodeView node) implements SystemService {
    @Override
    public String answer(SystemRequest request) throws FailedRequestException {
        long id = request.options().number("cid");
        ConnectionStatus client = node.connections().disconnect(id);
        String closed = client == null ? disconnectLeaf(id) : "client " + describe(client);
        AuditLog.note(request.caller(), "disconnected " + closed);
        return envelope.done();
    }

    /** Returns a description of the link. */
    private String disconnectLeaf(long id) throws FailedRequestException {
        LinkStatus link = node.disconnectLeaf(id)
                .orElseThrow(() ->
                        new FailedRequestException(FailedRequestException.FAILED, "no such client or leafnode id"));
        return "leaf link " + id + " (" + link.ip() + ":" + link.port() + ", server "
                + link.identity().serverName() + ")";
    }

    static String describe(ConnectionStatus client) {
        String user = client.user().isEmpty() ? "" : ", user " + client.user();
        return client.id() + " (" + client.ip() + ":" + client.port() + user + ")";
    }
}
