package io.stanchion.systemtests.moving;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.node.cli.command.ImportCommand;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Imports a cluster of real nats-streaming-servers, of which one node was behind. */
@InSuite(Suite.OPERATIONS)
class OldClusterIT {
    private static final int MESSAGES = 600;

    private final int port = LoopbackPorts.free(1);
    private final String url = "nats://127.0.0.1:" + port;
    private final StringWriter out = new StringWriter();

    @TempDir
    private Path root;

    @Test
    void shouldImportEveryAcknowledgedMessageFromAMajority() throws Exception {
        runOldCluster();
        // As after a power cut: the messages are in the Raft log of this node, and have not reached its files.
        Files.write(root.resolve("b/orders/msgs.1.dat"), new byte[] {1, 0, 0, 0});

        try (TestCluster cluster = TestCluster.start(3);
                StanClients clients = new StanClients(cluster)) {
            assertThat(command(cluster, "c")).isEqualTo(1);
            assertThat(out.toString()).contains("had the nodes [a, b, c]", "--single-node");
            assertThat(command(cluster, "c", "b")).as(out.toString()).isZero();

            StreamingConnection session = clients.open("alice", cluster.awaitLeader());
            publish(session, "orders", "new");
            List<String> expected = new ArrayList<>();
            LongStream.rangeClosed(MESSAGES - 499, MESSAGES).forEach(i -> expected.add(Long.toString(i)));
            expected.add("new");
            Received received = subscribe(session, "orders", options().durableName("d"));
            received.awaitTexts(expected.toArray(String[]::new));
            assertThat(received.sequences()).endsWith(MESSAGES + 1L);
        }
    }

    private void runOldCluster() throws Exception {
        try (ChildProcess nats = new ChildProcess(
                ExternalProgram.NATS_SERVER.command("-a", "127.0.0.1", "-p", Integer.toString(port)))) {
            nats.awaitOutput("Server is ready");
            try (ChildProcess a = start("a", "b,c");
                    ChildProcess b = start("b", "a,c");
                    Connection client = NatsConnections.open(url);
                    StreamingConnection session = open(client)) {
                subscribe(session, "orders", options().durableName("d").manualAcks());
                try (ChildProcess c = start("c", "a,b")) {
                    publish(session, "orders", "1");
                    c.awaitOutput("Channel \"orders\" has been created");
                }
                for (int i = 2; i <= MESSAGES; i++) {
                    publish(session, "orders", Integer.toString(i));
                }
            }
        }
    }

    private ChildProcess start(String node, String peers) throws IOException {
        ProcessBuilder command = ExternalProgram.NATS_STREAMING_SERVER.command(
                "-cid=it-cluster",
                "-ns=" + url,
                "-st=file",
                "-mm=500",
                "-clustered",
                "-cluster_node_id=" + node,
                "-cluster_peers=" + peers,
                "-dir=" + root.resolve(node),
                "-cluster_log_path=" + root.resolve(node + "-log"));
        return new ChildProcess(command);
    }

    /** Tries until the old cluster has a leader. */
    private static StreamingConnection open(Connection client) {
        Options options = new Options.Builder().natsConn(client).build();
        return Awaitility.await()
                .ignoreExceptions()
                .until(() -> NatsStreaming.connect("it-cluster", "alice", options), Objects::nonNull);
    }

    private int command(TestCluster cluster, String... nodes) {
        List<String> arguments = new ArrayList<>(List.of(
                "--old-limits=max_msgs=500",
                "--peer=127.0.0.1:" + cluster.nodes().get(0).peerPort()));
        for (String node : nodes) {
            arguments.addAll(List.of(root.resolve(node).toString(), "--raft-log=" + root.resolve(node + "-log")));
        }
        PrintWriter writer = new PrintWriter(out);
        return new CommandLine(new ImportCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments.toArray(String[]::new));
    }
}
