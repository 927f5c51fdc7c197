package io.stanchion.embedded;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

@Execution(CONCURRENT)
@InSuite(Suite.EMBEDDING)
class StanchionIT {
    @TempDir
    private Path directory;

    private final Queue<String> events = new ConcurrentLinkedQueue<>();

    private final NodeListener listener = new NodeListener() {
        @Override
        public void onStarted() {
            events.add("started");
        }

        @Override
        public void onRestart(String reason) {
            events.add("restart: " + reason);
        }

        @Override
        public void onFailure(Throwable cause) {
            events.add("failure: " + cause.getMessage());
        }
    };

    @Test
    void shouldPreferTypedOptionsToTheTextAndTheTextToTheDefaults() throws Exception {
        int port = LoopbackPorts.free(1);
        try (Stanchion server = Stanchion.builder()
                .clusterId("typed")
                .dataDirectory(directory)
                .config("port: " + port + ", streaming { id: text }")
                .start()) {
            assertThat(server.clusterId()).isEqualTo("typed");
            assertThat(server.clientUrl()).isEqualTo("nats://127.0.0.1:" + port);
            assertThat(server.monitorUrl()).isEmpty();
        }
        assertThat(directory).isNotEmptyDirectory();
    }

    @Test
    void shouldKeepItsLogInADirectoryWithACommaInItsName() throws Exception {
        Path data = directory.resolve("orders, east");
        Stanchion.builder().dataDirectory(data).start().close();
        assertThat(data.resolve("raft")).isNotEmptyDirectory();
    }

    @Test
    void shouldSizeItsPoolsFromItsOwnMemory() throws Exception {
        try (Stanchion server = Stanchion.builder().memory(16 << 20).start();
                Socket client = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
            StringBuilder requests = new StringBuilder("CONNECT {\"verbose\":false}\r\n");
            for (int sid = 0; sid < 2_000; sid++) { // about 2 MB, of which one connection may have half
                requests.append("SUB orders.%d %d\r\n".formatted(sid, sid));
            }
            client.getOutputStream().write((requests + "PING\r\n").getBytes(UTF_8));

            BufferedReader replies = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            assertThat(replies.lines()
                            .filter(line -> line.startsWith("-ERR") || line.equals("PONG"))
                            .findFirst()
                            .orElseThrow())
                    .containsIgnoringCase("maximum subscriptions exceeded");
        }
    }

    @Test
    void shouldDivideTheHeapAmongTheNodesOfACluster() throws Exception {
        MemoryPlan third = new MemoryPlan(MemoryPlan.ofWholeHeap().totalBytes() / 3);

        try (StanchionCluster cluster = StanchionCluster.start(3, node -> node.config("max_payload: 64MB"));
                Connection client = Nats.connect(Options.builder()
                        .server(cluster.clientUrl())
                        .connectionTimeout(Timeouts.TIMEOUT)
                        .build())) {
            assertThat(client.getMaxPayload()).isLessThanOrEqualTo(third.bytes(MemoryPool.LARGE_FROM_CLIENTS));
        }
    }

    @Test
    void shouldRefuseAnInvalidConfiguration() {
        assertThatThrownBy(() -> Stanchion.builder().config("\nprot: 4222").start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("config:2", "prot");
    }

    @Test
    void shouldThrowIfThePortIsTaken() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(
                            () -> Stanchion.builder().port(taken.getLocalPort()).start())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(Integer.toString(taken.getLocalPort()));
        }
    }

    @Test
    void shouldAbortAStartThatWaitsForOtherNodes() throws IOException {
        int port = LoopbackPorts.free(4);
        Stanchion server = Stanchion.builder()
                .cluster("a", List.of("a=127.0.0.1:" + port, "b=127.0.0.1:" + (port + 2)))
                .listener(listener)
                .startAsync();
        try (server) {
            assertThatThrownBy(() -> server.awaitReady(Duration.ofMillis(500))).hasMessageContaining("not ready");
        }
        assertThat(server.isRunning()).isFalse();
        assertThat(events).noneMatch(event -> event.startsWith("failure"));
    }

    @Test
    void shouldKeepItsPortsWhenItRestarts() throws Exception {
        EmbeddedNodeRunner host = startHost();
        try {
            EmbeddedNodeRunner.Ports before = host.ports();

            host.onRestart("repair");

            host.awaitReady(TIMEOUT);
            assertThat(host.ports()).isEqualTo(before);
        } finally {
            host.stop();
        }
        assertThat(events).containsExactly("started", "restart: repair", "started");
    }

    @Test
    void shouldCloseItselfAfterAFault() throws Exception {
        EmbeddedNodeRunner host = startHost();
        try {
            host.onFault("the log cannot be written", new IOException("disk failure"));

            await().until(() -> LoopbackPorts.isFree(host.ports().client()));
            assertThatThrownBy(() -> host.awaitReady(TIMEOUT)).hasRootCauseMessage("disk failure");
        } finally {
            host.stop();
        }
        assertThat(events).filteredOn(event -> event.startsWith("failure")).hasSize(1);
    }

    @Test
    void shouldLeaveNoThreadNoFileAndNoChangeToTheJvm() throws Exception {
        Path output = directory.resolve("output");
        Process probe = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + Files.createDirectory(directory.resolve("tmp")),
                        "-cp",
                        System.getProperty("java.class.path"),
                        LeakProbe.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(probe.waitFor(TIMEOUT.multipliedBy(3).toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(probe.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            probe.destroyForcibly();
        }
    }

    private EmbeddedNodeRunner startHost() throws IOException, InterruptedException {
        List<String> flags = List.of("-a=127.0.0.1", "-p=-1", "-m=-1", "-dir=" + directory);
        EmbeddedNodeRunner host = new EmbeddedNodeRunner(
                new EmbeddedConfig(List.of(), Path.of("config"), "", flags, MemoryPlan.ofWholeHeap()), listener);
        host.start();
        host.awaitReady(TIMEOUT);
        return host;
    }
}
