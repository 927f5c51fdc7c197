package io.stanchion.systemtests.sql;

import static io.stanchion.testkit.Timeouts.TIMEOUT;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A real nats-streaming-server with an SQL store, and its clients. */
final class OldSqlServer implements AutoCloseable {
    static final String CLUSTER = "it-cluster";

    private final int port = LoopbackPorts.free(1);
    private final List<Connection> connections = new ArrayList<>();
    private final ChildProcess process;

    /** @param flags further ones */
    OldSqlServer(TestDatabase database, List<String> flags) throws IOException {
        ProcessBuilder command = command(database, "-a=127.0.0.1", "-p=" + port);
        command.command().addAll(flags);
        process = new ChildProcess(command);
        process.awaitOutput("Streaming Server is ready");
    }

    static ProcessBuilder command(TestDatabase database, String... flags) {
        ProcessBuilder command = ExternalProgram.NATS_STREAMING_SERVER.command(
                "-cid=" + CLUSTER,
                "-store=SQL",
                "-sql_driver=" + database.driver(),
                "-sql_source=" + database.source());
        command.command().addAll(List.of(flags));
        return command;
    }

    StreamingConnection open(String clientId) throws IOException, InterruptedException {
        Connection nats = Nats.connect(new io.nats.client.Options.Builder()
                .server("nats://127.0.0.1:" + port)
                .connectionTimeout(TIMEOUT)
                .noReconnect()
                .errorListener(new io.nats.client.ErrorListener() {})
                .build());
        connections.add(nats);
        return NatsStreaming.connect(
                CLUSTER,
                clientId,
                new Options.Builder().natsConn(nats).connectWait(TIMEOUT).build());
    }

    /** Sessions that were not closed stay in the database. */
    @Override
    public void close() throws IOException, InterruptedException {
        process.close();
        for (Connection connection : connections) {
            connection.close();
        }
    }
}
