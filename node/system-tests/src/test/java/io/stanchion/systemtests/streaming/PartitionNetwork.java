package io.stanchion.systemtests.streaming;

import static io.stanchion.testkit.Timeouts.TIMEOUT;

import io.nats.client.Connection;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The real nats-server, with partitions of both servers and their clients. */
final class PartitionNetwork implements AutoCloseable {
    static final String CLUSTER_ID = "it-cluster";

    private final int port = LoopbackPorts.free(1);
    private final Path directory;
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
    private final Queue<String> lost = new ConcurrentLinkedQueue<>();

    PartitionNetwork(Path directory) throws IOException {
        this.directory = directory;
        keep(new ChildProcess(ExternalProgram.NATS_SERVER.command("-a", "127.0.0.1", "-p", Integer.toString(port))))
                .awaitOutput("Server is ready");
    }

    <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    int port() {
        return port;
    }

    String url() {
        return "nats://127.0.0.1:" + port;
    }

    /** The streaming settings of a partition, which both servers read. */
    List<String> settings(String... channels) {
        return List.of("nats_server_url: \"" + url() + "\"", "partitioning: true", list(channels));
    }

    static String list(String... channels) {
        return Stream.of(channels)
                .map(channel -> "\"" + channel + "\": {}")
                .collect(Collectors.joining(", ", "store_limits { channels { ", " } }"));
    }

    TestCluster start(int nodes, List<String> settings, String... more) throws IOException {
        List<String> all = new ArrayList<>(settings);
        all.addAll(List.of(more));
        return keep(TestCluster.start(nodes, all, List.of(TestCluster.QUICK_FAILOVER)));
    }

    /** Returns before nats-streaming-server is ready. The caller closes it. */
    ChildProcess startOld(List<String> settings, String... flags) throws IOException {
        Path file = Files.createTempFile(directory, "old", ".conf");
        Files.writeString(file, "streaming {\n id: " + CLUSTER_ID + "\n" + String.join("\n", settings) + "\n}\n");
        ProcessBuilder command = ExternalProgram.NATS_STREAMING_SERVER.command("-c", file.toString());
        command.command().addAll(List.of(flags));
        return new ChildProcess(command);
    }

    Connection connect() throws IOException, InterruptedException {
        return keep(NatsConnections.open(url()));
    }

    /** A session that pings every second, and gives up only if a server tells it to. */
    StreamingConnection open(String clientId) throws IOException, InterruptedException {
        return open(clientId, connect());
    }

    StreamingConnection open(String clientId, Connection through) throws IOException, InterruptedException {
        return NatsStreaming.connect(
                CLUSTER_ID,
                clientId,
                new Options.Builder()
                        .natsConn(through)
                        .connectWait(TIMEOUT)
                        .pubAckWait(TIMEOUT)
                        .pingInterval(Duration.ofSeconds(1))
                        .maxPingsOut(1_000)
                        .connectionLostHandler((session, cause) -> lost.add(clientId))
                        .build());
    }

    /** The IDs of the clients that have lost their session. */
    Queue<String> lost() {
        return lost;
    }

    @Override
    public void close() {
        AssertionError failures = new AssertionError("not everything has ended well");
        for (AutoCloseable resource : opened) {
            try {
                resource.close();
            } catch (Exception | AssertionError e) {
                failures.addSuppressed(e);
            }
        }
        if (failures.getSuppressed().length > 0) {
            throw failures;
        }
    }
}
