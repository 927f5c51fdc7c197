package io.stanchion.node.cli.command;

import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.cli.importer.TargetReader;
import io.stanchion.node.peer.LocalIdentity;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.peer.PeerCalls;
import io.stanchion.node.peer.PeerChannels;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import java.io.IOException;
import java.util.List;

/** Keeps a connection to one node open, for a command that has thousands of queries. {@link AdminConnector} connects anew for each. */
final class PersistentAdminConnection implements TargetReader.Queries, AutoCloseable {
    private static final String NODE = "node";

    private final AdminConnector adminConnection;
    private final PeerChannels channels;
    private final PeerCalls calls;

    PersistentAdminConnection(AdminConnector connection) throws IOException {
        LocalIdentity self = new LocalIdentity(
                connection.firstAnswer().getClusterId(), "admin", 0, ClientAddresses.NONE, MemoryPlan.ofWholeHeap());
        PeerAddress alive = connection.findAlive();
        this.adminConnection = connection;
        this.channels = connection.calls().openChannels(List.of(new PeerAddress(NODE, alive.host(), alive.port())));
        this.calls = new PeerCalls(self, channels);
    }

    /** If the connection fails, each node is tried. */
    @Override
    public AdminReply ask(AdminRequest.Builder question) throws IOException {
        AdminRequest request = question.build();
        try {
            return calls.sendAdminRequest(NODE, request);
        } catch (IOException e) {
            return adminConnection.ask((fresh, node) -> fresh.sendAdminRequest(node.host(), node.port(), request));
        }
    }

    @Override
    public void close() {
        channels.close();
    }
}
