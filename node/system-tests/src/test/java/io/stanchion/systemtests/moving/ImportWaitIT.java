package io.stanchion.systemtests.moving;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.systemtests.fixture.TestCluster.WAIT_FOR_IMPORT;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.stanchion.node.admin.ImportClientGate;
import io.stanchion.node.cli.command.ImportCommand;
import io.stanchion.systemtests.fixture.CoreNatsServer;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.Documents;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import picocli.CommandLine;

/** With {@code wait_for_import}, no client is served until an import has ended. */
@Execution(CONCURRENT)
@InSuite(Suite.OPERATIONS)
class ImportWaitIT {
    /** Has two channels. The last message of "orders" is 12. */
    private static final Path STORE = Documents.ROOT.resolve("node/cli/src/test/resources/old-stores/plain");

    @Test
    void shouldKeepItsPortsClosedUntilAnImportIsComplete(@TempDir Path copy) throws Exception {
        int webSocket = LoopbackPorts.free(1);
        String top = "websocket { listen: \"127.0.0.1:" + webSocket + "\", no_tls: true }\n";
        try (TestCluster cluster = TestCluster.startWith(top, 1, List.of(WAIT_FOR_IMPORT));
                StanClients clients = new StanClients(cluster)) {
            TestNode node = cluster.nodes().get(0);
            assertThat(node.page("/healthz").path("error").asText()).isEqualTo(ImportClientGate.REASON);
            assertThat(node.page("/readyz").path("error").asText()).isEqualTo(ImportClientGate.REASON);
            assertThat(node.page("/readyz?allow-import-wait=true")
                            .path("status")
                            .asText())
                    .isEqualTo("ok");
            assertThat(node.post("/api/publish", "{\"channel\":\"orders\",\"texts\":[\"early\"]}")
                            .body())
                    .contains("waiting for an import");

            assertThat(importFrom(corruptStore(copy), cluster).status()).isOne();
            assertThat(node.storedMessages())
                    .as("of the channel that is intact")
                    .isPositive();
            assertClosed(node.clientPort());
            assertClosed(webSocket);

            node.stopAbruptly();
            node.start(text -> top + text.replace(WAIT_FOR_IMPORT, ""));
            cluster.awaitImportWait();
            assertThat(importInto(cluster, "--keep-waiting").status()).isZero();
            assertThat(importInto(cluster, "--without-durables").status()).isZero();
            assertThat(node.health()).isEqualTo(ImportClientGate.REASON);
            assertClosed(node.clientPort());

            assertThat(importInto(cluster).out()).contains("the cluster serves clients");
            cluster.awaitReady();
            new Socket(InetAddress.getLoopbackAddress(), webSocket).close();

            node.stopAbruptly();
            cluster.restart(node); // with the setting
            assertContinuesOldSequence(clients.open("alice", node));
        }
    }

    @Test
    void shouldLeaveTheClientsOfANatsServerToTheOldServerUntilThatHasStopped() throws Exception {
        try (CoreNatsServer nats = new CoreNatsServer()) {
            Connection old = nats.connect();
            old.createDispatcher(request -> old.publish(request.getReplyTo(), new byte[] {1}))
                    .subscribe("_STAN.discover.it-cluster");
            old.flush(TIMEOUT);
            try (TestCluster cluster = TestCluster.start(1, List.of(WAIT_FOR_IMPORT, nats.setting()))) {
                Shell early = importInto(cluster);
                assertThat(early.status()).isOne();
                assertThat(early.out()).contains("stop the old server, and import again");
                old.close();

                assertThat(importInto(cluster).status()).isZero();
                cluster.awaitReady();
                StreamingConnection alice = nats.open(cluster.clusterId(), "alice");
                assertContinuesOldSequence(alice);
                alice.close();
            }
        }
    }

    @Test
    void shouldWaitOnAllNodesAndUnderAnyLeaderUntilAnOperatorOpens() throws Exception {
        try (CoreNatsServer nats = new CoreNatsServer();
                TestCluster cluster = TestCluster.start(3, List.of(WAIT_FOR_IMPORT, nats.setting()))) {
            assertThat(importInto(cluster, "--keep-waiting").status()).isZero();
            TestNode plain = cluster.stopLeader();
            plain.start(text -> text.replace(WAIT_FOR_IMPORT, ""));
            cluster.awaitImportWait();
            cluster.transfer(plain);
            cluster.awaitImportWait();

            Connection client = nats.connect();
            assertThat(client.request("_STAN.discover." + cluster.clusterId(), new byte[0]))
                    .as("no responders")
                    .failsWithin(TIMEOUT)
                    .withThrowableOfType(CancellationException.class);

            assertThat(Shell.run(cluster.awaitFollower(), "open").status())
                    .as("not confirmed")
                    .isOne();
            assertThat(Shell.run(cluster.awaitFollower(), "open", "--yes").status())
                    .isZero();
            cluster.awaitReady();
            StreamingConnection alice = nats.open(cluster.clusterId(), "alice", client);
            assertContinuesOldSequence(alice);
            alice.close();
        }
    }

    /** Two nodes, because neither can form the cluster before the other has answered. */
    @Test
    void shouldKeepANodeWithoutTheSettingClosedFromItsFirstStart() throws Exception {
        try (TestCluster cluster = TestCluster.unstarted(2)) {
            TestNode waiting = cluster.nodes().get(0);
            TestNode plain = cluster.nodes().get(1);
            CompletableFuture<Void> start = CompletableFuture.runAsync(() -> plain.start(text -> text));
            waiting.start(ImportWaitIT::withWait);
            start.join();

            cluster.awaitImportWait();
            assertClosed(plain.clientPort());

            assertThat(Shell.run(plain, "open", "--yes").status()).isZero();
            cluster.awaitReady();
        }
    }

    @Test
    void shouldNotLockOutTheClientsOfANodeThatHasServedBefore() throws Exception {
        try (TestCluster cluster = TestCluster.start(1)) {
            TestNode node = cluster.nodes().get(0);
            try (StanClients clients = new StanClients(cluster)) {
                clients.open("alice", node);
            }
            node.stopAbruptly();

            node.start(ImportWaitIT::withWait);

            node.awaitReady();
        }
    }

    private static String withWait(String configuration) {
        return configuration.replace("streaming {", "streaming {\n" + WAIT_FOR_IMPORT);
    }

    private static void assertClosed(int port) {
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                .isInstanceOf(ConnectException.class);
    }

    private static void assertContinuesOldSequence(StreamingConnection session) throws Exception {
        Received received = subscribe(session, "orders", options());
        publish(session, "orders", "new");
        received.awaitTexts("new");
        assertThat(received.sequences()).containsExactly(13L);
    }

    private static Path corruptStore(Path copy) throws IOException {
        for (String file : List.of("server.dat", "bills.eu/msgs.1.dat", "orders/msgs.2.dat", "orders/msgs.3.dat")) {
            Files.createDirectories(copy.resolve(file).getParent());
            Files.copy(STORE.resolve(file), copy.resolve(file));
        }
        Path corrupt = copy.resolve("orders/msgs.2.dat");
        byte[] bytes = Files.readAllBytes(corrupt);
        bytes[bytes.length / 2] ^= 1;
        Files.write(corrupt, bytes);
        return copy;
    }

    private static Shell importInto(TestCluster cluster, String... options) {
        return importFrom(STORE, cluster, options);
    }

    /** A single node opens its port for commands in the background, so the first attempts may not reach it. */
    private static Shell importFrom(Path store, TestCluster cluster, String... options) {
        Path file = cluster.nodes().get(0).data().resolveSibling("stanchion.conf");
        List<String> arguments = new ArrayList<>(
                List.of("--any-cluster-id", "--old-limits=default", store.toString(), "-c", file.toString()));
        arguments.addAll(List.of(options));
        return await().until(() -> run(arguments), shell -> !shell.out().contains("cannot be asked"));
    }

    private static Shell run(List<String> arguments) {
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        int status = new CommandLine(new ImportCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments.toArray(String[]::new));
        return new Shell(status, out.toString(), "");
    }
}
