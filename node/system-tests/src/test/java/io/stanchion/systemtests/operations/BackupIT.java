package io.stanchion.systemtests.operations;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.node.cli.command.BackupCommand;
import io.stanchion.node.cli.command.RestoreCommand;
import io.stanchion.platform.FileOperations;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Backs up running nodes, loses all of them, and starts a new cluster from the backup. */
@Execution(CONCURRENT)
@InSuite(Suite.OPERATIONS)
class BackupIT {

    private final StringWriter out = new StringWriter();

    @TempDir
    private Path backups;

    private int run(Object command, String... arguments) {
        out.getBuffer().setLength(0);
        PrintWriter writer = new PrintWriter(out);
        return new CommandLine(command).setOut(writer).setErr(writer).execute(arguments);
    }

    private static String configOf(TestNode node) {
        return node.data().resolveSibling("stanchion.conf").toString();
    }

    private void backUp(TestCluster cluster) {
        // The port for operators of a single node opens in the background.
        await().untilAsserted(() -> assertThat(run(
                        new BackupCommand(),
                        backups.toString(),
                        "-c",
                        configOf(cluster.nodes().get(0))))
                .as(out.toString())
                .isZero());
        assertThat(cluster.nodes().get(0).metrics())
                .anyMatch(line -> line.matches("stanchion_backup_timestamp_seconds [1-9].*"));
    }

    private void verifyAfterAnUnconfirmedDrop() {
        assertThat(run(new BackupCommand(), "drop", backups.toString(), "--keep", "1"))
                .as("it is not confirmed")
                .isEqualTo(1);
        assertThat(out.toString()).containsPattern("This deletes \\d+ of \\d+ backups, up to");
        assertThat(run(new BackupCommand(), "verify", backups.toString()))
                .as(out.toString())
                .isZero();
        assertThat(out.toString())
                .contains(
                        "backups are as they were written",
                        "comparing checksums (",
                        "reading all messages",
                        "4 messages in 1 channel");
    }

    private static Received subscribe(StreamingConnection session, SubscriptionOptions.Builder options)
            throws Exception {
        Received received = new Received();
        session.subscribe("orders", received, options.build());
        return received;
    }

    private static SubscriptionOptions.Builder worker() {
        return options().durableName("worker").manualAcks().deliverAllAvailable();
    }

    /** Acks reach the log a little later. The backup may come from any node. */
    private static void awaitTwoOfFourAcknowledged(TestCluster cluster) {
        for (TestNode node : cluster.nodes()) {
            await().untilAsserted(() -> assertThat(node.page("/streaming/channelsz?subs=1&channel=orders")
                            .path("subscriptions"))
                    .anySatisfy(subscription -> {
                        assertThat(subscription.path("durable_name").asText()).isEqualTo("worker");
                        assertThat(subscription.path("last_sent").asLong()).isEqualTo(4);
                        assertThat(subscription.path("pending_count").asInt()).isEqualTo(2);
                    }));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldStartANewClusterFromABackupOfARunningOne(int size) throws Exception {
        try (TestCluster cluster = TestCluster.start(size)) {
            TestNode first = cluster.nodes().get(0);
            List<Message> stored;
            try (StanClients clients = new StanClients(cluster)) {
                StreamingConnection alice = clients.open("alice", first);
                ClusterTestBase.publish(alice, "orders", "1", "2", "3");
                Received received = subscribe(alice, worker());
                received.awaitTexts("1", "2", "3");
                backUp(cluster);
                received.all().get(0).ack();
                received.all().get(1).ack();
                ClusterTestBase.publish(alice, "orders", "4");
                Received all = subscribe(alice, options().deliverAllAvailable());
                all.awaitTexts("1", "2", "3", "4");
                stored = all.all();
                awaitTwoOfFourAcknowledged(cluster);
                backUp(cluster);
                ClusterTestBase.publish(alice, "orders", "too late");
            }
            verifyAfterAnUnconfirmedDrop();
            assertThat(run(new RestoreCommand(), backups.toString(), "-c", configOf(first)))
                    .as("there is data")
                    .isEqualTo(1);

            cluster.nodes().forEach(TestNode::stopAbruptly);
            for (TestNode node : cluster.nodes()) {
                node.loseData();
            }
            assertThat(run(new RestoreCommand(), backups.toString(), "-c", configOf(first)))
                    .as(out.toString())
                    .isZero();
            assertThat(out.toString()).contains("copying the files (", "opening the database");
            startFrom(cluster, first);

            try (StanClients clients = new StanClients(cluster)) {
                StreamingConnection alice =
                        clients.open("alice", cluster.nodes().get(size - 1));
                Received again = subscribe(alice, options().deliverAllAvailable());
                again.awaitTexts("1", "2", "3", "4");
                assertThat(again.sequences()).containsExactly(1L, 2L, 3L, 4L);
                assertThat(again.all())
                        .extracting(Message::getTimestamp)
                        .isEqualTo(stored.stream().map(Message::getTimestamp).toList());
                Received received = subscribe(alice, worker());
                received.awaitTexts("3", "4");
                ClusterTestBase.publish(alice, "orders", "5");
                received.awaitTexts("3", "4", "5");
                assertThat(received.sequences()).containsExactly(3L, 4L, 5L);
            }
        }
    }

    @Test
    void shouldReadTheObjectsOfTheOriginalAndDeleteOnlyItsOwn(@TempDir Path objects) throws Exception {
        String settings = "tiered_storage { url: '%s', local_bytes: 1, grace_period: '1s' }\n".formatted(objects);
        try (TestCluster cluster =
                TestCluster.startWith(index -> settings, 1, List.of("store_limits { max_msgs: 1 }"))) {
            TestNode node = cluster.awaitLeader();
            try (StanClients clients = new StanClients(cluster)) {
                ClusterTestBase.publish(clients.open("alice", node), "orders", "old");
            }
            awaitTierMetric(node, "objects", 1);
            Path original = FileOperations.list(objects).get(0);
            backUp(cluster);
            node.stopAbruptly();
            node.loseData();
            assertThat(run(new RestoreCommand(), backups.toString(), "-c", configOf(node)))
                    .as(out.toString())
                    .isZero();
            cluster.restart(node);
            cluster.awaitReady();

            try (StanClients clients = new StanClients(cluster)) {
                StreamingConnection bob = clients.open("bob", node);
                subscribe(bob, options().deliverAllAvailable()).awaitTexts("old");
                awaitTierMetric(node, "fetched_blocks_total", 1);
                awaitTierMetric(node, "inherited_objects", 1);
                ClusterTestBase.publish(bob, "orders", "new");
                awaitTierMetric(node, "uploaded_objects_total", 1);
                ClusterTestBase.publish(bob, "orders", "newest");
            }

            awaitTierMetric(node, "deleted_objects_total", 1);
            awaitTierMetric(node, "inherited_objects", 0);
            assertThat(FileOperations.list(original)).hasSize(1);
        }
    }

    private static void awaitTierMetric(TestNode node, String name, int value) {
        await().untilAsserted(() -> assertThat(node.tierMetric(name)).as(name).isEqualTo(value));
    }

    /** The others become members without a command, and copy the data. */
    private static void startFrom(TestCluster cluster, TestNode first) {
        first.start();
        cluster.awaitReady();
        List<CompletableFuture<Void>> others = cluster.nodes().stream()
                .filter(node -> node != first)
                .map(node -> CompletableFuture.runAsync(node::start))
                .toList();
        others.forEach(CompletableFuture::join);
        cluster.awaitReady();
    }
}
