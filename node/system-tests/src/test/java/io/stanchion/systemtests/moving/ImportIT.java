package io.stanchion.systemtests.moving;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.node.cli.command.ImportCommand;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.Received;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Moves a store that nats-streaming-server 0.25.6 has written into running nodes, and looks at it with a client. */
@Execution(CONCURRENT)
@InSuite(Suite.OPERATIONS)
class ImportIT {
    private static final Path STORE = Documents.ROOT.resolve("node/cli/src/test/resources/old-stores/plain");

    private final StringWriter out = new StringWriter();

    @TempDir
    private Path copy;

    private int command(TestCluster cluster, Path store, String... more) {
        return bareCommand(
                cluster,
                store,
                Stream.concat(Stream.of("--old-limits=default"), Stream.of(more))
                        .toArray(String[]::new));
    }

    private int bareCommand(TestCluster cluster, Path store, String... more) {
        TestNode node = cluster.nodes().get(0);
        List<String> arguments = new ArrayList<>(List.of("--any-cluster-id", store.toString()));
        arguments.addAll(
                cluster.nodes().size() > 1
                        ? List.of(
                                "--peer",
                                "127.0.0.1:" + node.peerPort(),
                                "-c",
                                node.file().toString())
                        : List.of(
                                "-c",
                                node.data().resolveSibling("stanchion.conf").toString()));
        arguments.addAll(List.of(more));
        PrintWriter writer = new PrintWriter(out);
        return new CommandLine(new ImportCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments.toArray(String[]::new));
    }

    /** The store without the last messages of its channel. */
    private Path shorterStore() throws IOException {
        Files.createDirectories(copy.resolve("orders"));
        for (String file : List.of("server.dat", "orders/msgs.2.dat")) {
            Files.copy(STORE.resolve(file), copy.resolve(file));
        }
        return copy;
    }

    private static Received resume(StreamingConnection session, String queue, String durable) throws Exception {
        Received received = new Received();
        SubscriptionOptions options =
                options().durableName(durable).manualAcks().build();
        if (queue.isEmpty()) {
            session.subscribe("orders", received, options);
        } else {
            session.subscribe("orders", queue, received, options);
        }
        return received;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldLetClientsContinueWhereTheyWereAtTheOldServer(int nodes) throws Exception {
        try (TestCluster cluster = TestCluster.start(nodes);
                StanClients clients = new StanClients(cluster)) {
            // The port for operators of a single node opens in the background.
            Awaitility.await()
                    .untilAsserted(() -> assertThat(command(cluster, STORE))
                            .as(out.toString())
                            .isZero());
            assertThat(command(cluster, STORE)).as("repeated: " + out).isZero();
            assertThat(out.toString()).contains("orders", "5..12");
            assertThat(command(cluster, shorterStore()))
                    .as("another store: " + out)
                    .isEqualTo(1);
            assertThat(out.toString().replaceAll("\\s+", " ")).contains("came to message 12, and this store ends at");

            StreamingConnection alice = clients.open("alice", cluster.nodes().get(nodes - 1));
            alice.publish("orders", new byte[] {'!'});
            Received kept = resume(alice, "", "keeper");
            // The old server had given 9 and 10, which alice did not acknowledge before she closed her subscription.
            kept.awaitTexts("order 9", "order 10", "order 11", "order 12", "!");
            assertThat(kept.sequences()).containsExactly(9L, 10L, 11L, 12L, 13L);
            assertThat(kept.all()).extracting(Message::isRedelivered).containsExactly(true, true, false, false, false);
            // Her queue group had acknowledged everything.
            resume(alice, "workers", "shared").awaitTexts("!");
        }
    }

    /** The output since the last call, with single blanks. */
    private String output() {
        String text = out.toString().replaceAll("\\s+", " ");
        out.getBuffer().setLength(0);
        return text;
    }

    @Test
    void shouldChangeNothingIfTheLimitsWouldDropDataUnlessTheOperatorAgrees() throws Exception {
        String limits =
                "store_limits { max_channels: 1, max_msgs: 3, max_subs: 1, channels { bills.eu { max_age: 1s, max_bytes: 1 } } }";
        try (TestCluster cluster = TestCluster.start(1, List.of(limits));
                StanClients clients = new StanClients(cluster)) {
            Awaitility.await().untilAsserted(() -> {
                assertThat(command(cluster, STORE)).isEqualTo(1);
                assertThat(output())
                        .contains(
                                "nothing was imported",
                                "needs 2 channels",
                                "channel bills.eu would lose",
                                "max_bytes is 1,",
                                "channel orders would lose 5 of its 8 messages (5 to 9); max_msgs is 3",
                                "channel orders has 2 durables; max_subs is 1",
                                "--drop-over-limits");
            });

            assertThat(command(cluster, STORE, "--check")).isEqualTo(1);
            assertThat(output()).contains("Found 2 channels", "channel orders would lose 5 of its 8 messages");
            assertThat(command(cluster, STORE, "--check", "--drop-over-limits")).isZero();

            // There is still room for one channel.
            clients.open("alice", cluster.awaitLeader())
                    .subscribe("orders", new Received(), options().build())
                    .close();
            assertThat(command(cluster, STORE, "--drop-over-limits"))
                    .as(out.toString())
                    .isZero();
            assertThat(output())
                    .contains(
                            "reached max_channels",
                            "orders 3 10..12 1",
                            "have deleted messages 5 to 9",
                            "reached max_subs",
                            "Moved 1 channel, 3 messages, 1 durable or");
        }
    }

    @Test
    void shouldNotBringBackDeletedMessagesNorUseTheirSequencesAgain() throws Exception {
        Path old = Files.writeString(
                copy.resolve("old.conf"), "store_limits { max_msgs: 3, channels { bills.eu { max_age: 1ms } } }");
        try (TestCluster cluster = TestCluster.start(1);
                StanClients clients = new StanClients(cluster)) {
            assertThat(bareCommand(cluster, STORE)).isEqualTo(1);
            assertThat(output()).contains("nothing was imported", "--old-config FILE");
            Awaitility.await()
                    .untilAsserted(() -> assertThat(bareCommand(cluster, STORE, "--old-config", old.toString()))
                            .as(out.toString())
                            .isZero());
            assertThat(bareCommand(cluster, STORE, "--old-config", old.toString()))
                    .as("repeated: " + out)
                    .isZero();
            assertThat(output())
                    .contains("orders 3 10..12 2 left out 5 messages", "bills.eu 0 - 0 left out 2 messages");

            StreamingConnection alice = clients.open("alice", cluster.awaitLeader());
            resume(alice, "", "keeper").awaitTexts("order 10", "order 11", "order 12");
            Received bills =
                    ClusterTestBase.subscribe(alice, "bills.eu", options().deliverAllAvailable());
            alice.publish("bills.eu", new byte[] {'!'});
            bills.awaitTexts("!");
            assertThat(bills.sequences()).containsExactly(3L);
        }
    }

    @Test
    void shouldNameEverythingThatIsMissingInOneError() throws Exception {
        Path store = Files.createDirectories(copy.resolve("old store/bills.eu")).getParent();
        Files.copy(STORE.resolveSibling("cluster/store/server.dat"), store.resolve("server.dat"));
        Files.copy(STORE.resolveSibling("aes/bills.eu/msgs.1.dat"), store.resolve("bills.eu/msgs.1.dat"));
        String peer = "127.0.0.1:" + LoopbackPorts.free(1);
        CommandLine command = new CommandLine(new ImportCommand()).setErr(new PrintWriter(out));

        assertThat(command.execute(store.toString(), "--peer", peer, "--skip-corrupt", "--encryption-key="))
                .isEqualTo(1);

        String completed = "NATS_STREAMING_ENCRYPTION_KEY=KEY stanchion import '" + store + "' DIR2 --peer " + peer
                + " --skip-corrupt --raft-log LOG1 --raft-log LOG2";
        assertThat(output())
                .contains("look encrypted", "was a cluster", "its limits have deleted", "-cid moved")
                .contains(completed + " --old-config FILE ", completed + " --old-limits default");
    }

    @Test
    void shouldMoveAStoreIntoAnAccount() throws Exception {
        String accounts = """
                accounts { BILLING { users: [{ user: bob, password: pw }] }, SHOP { users: [{ user: ann, password: pw }] } }
                """;
        try (TestCluster cluster = TestCluster.startWith(
                        TestCluster.LONG_LOGIN_TIMEOUT + accounts,
                        3,
                        List.of("account: SHOP, more_accounts: BILLING"));
                StanClients shop = new StanClients(cluster, "ann");
                StanClients billing = new StanClients(cluster, "bob")) {
            assertThat(command(cluster, STORE, "--account", "BILING")).isEqualTo(1);
            assertThat(out.toString()).contains("\"BILING\" is not among");
            assertThat(command(cluster, STORE, "--account", "BILLING"))
                    .as(out.toString())
                    .isZero();

            resume(billing.open("alice", cluster.awaitLeader()), "", "keeper")
                    .awaitTexts("order 9", "order 10", "order 11", "order 12");
            StreamingConnection other = shop.open("alice", cluster.awaitLeader());
            Received empty = resume(other, "", "keeper");
            other.publish("orders", new byte[] {'!'});
            empty.awaitTexts("!");
            assertThat(empty.sequences()).containsExactly(1L);
        }
    }
}
