package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.node.cli.command.ImportCommand;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.LoopbackPorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import picocli.CommandLine;

/** Stanchion together with the real nats-server and nats-streaming-server. */
@Execution(CONCURRENT)
class UpstreamServersIT {
    private final int port = LoopbackPorts.free(1);
    private final String url = "nats://127.0.0.1:" + port;

    @Test
    void shouldServeTheClientsOfNatsServer() throws Exception {
        try (ChildProcess nats = start(ExternalProgram.NATS_SERVER)) {
            nats.awaitOutput("Server is ready");
            try (TestCluster node = TestCluster.start(1, List.of("nats_server_url: \"" + url + "\""));
                    Connection client = connect();
                    StreamingConnection session = open(client, node.clusterId())) {
                Received received = subscribe(session, "orders", options());
                publish(session, "orders", "1", "2");
                received.awaitTexts("1", "2");
            }
        }
    }

    @Test
    void shouldResumeADurableOfNatsStreamingServerAfterAnImport(@TempDir Path store) throws Exception {
        try (ChildProcess old = start(
                ExternalProgram.NATS_STREAMING_SERVER, "-cid", "it-cluster", "-st", "file", "-dir", store.toString())) {
            old.awaitOutput("Streaming Server is ready");
            try (Connection client = connect();
                    StreamingConnection session = open(client, "it-cluster")) {
                Received received =
                        subscribe(session, "orders", options().durableName("d").manualAcks());
                publish(session, "orders", "1", "2", "3");
                received.awaitTexts("1", "2", "3");
                received.all().get(1).ack();
            }
        }
        try (TestCluster cluster = TestCluster.start(3);
                StanClients clients = new StanClients(cluster)) {
            TestNode leader = cluster.awaitLeader();
            assertThat(new CommandLine(new ImportCommand())
                            .execute(
                                    store.toString(),
                                    "--old-limits=default",
                                    "--peer",
                                    "127.0.0.1:" + leader.peerPort()))
                    .isZero();

            StreamingConnection session = clients.open("alice", leader);
            publish(session, "orders", "4");
            subscribe(session, "orders", options().durableName("d")).awaitTexts("1", "3", "4");
        }
    }

    private ChildProcess start(ExternalProgram server, String... flags) throws Exception {
        ProcessBuilder command = server.command("-a", "127.0.0.1", "-p", Integer.toString(port));
        command.command().addAll(List.of(flags));
        return new ChildProcess(command);
    }

    private Connection connect() throws Exception {
        return NatsConnections.open(url);
    }

    private static StreamingConnection open(Connection client, String clusterId) throws Exception {
        return NatsStreaming.connect(
                clusterId,
                "alice",
                new Options.Builder().natsConn(client).connectWait(TIMEOUT).build());
    }
}
