package io.stanchion.systemtests.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.node.cli.command.CommandTree;
import io.stanchion.raftsm.store.Directories;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import picocli.CommandLine;

/** The commands with which an operator continues after damage that the nodes cannot repair. */
@Execution(CONCURRENT)
@InSuite(Suite.RECOVERY)
class RecoverCommandIT {
    private static final List<String> ENCRYPT = List.of("encrypt: true", "encryption_key: \"open sesame\"");

    private static String recover(String... words) {
        StringWriter out = new StringWriter();
        CommandLine command = CommandTree.create().setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
        assertThat(command.execute(
                        Stream.concat(Stream.of("recover"), Stream.of(words)).toArray(String[]::new)))
                .as(out::toString)
                .isZero();
        return out.toString();
    }

    private static void publish(TestCluster cluster, byte[] payload) throws Exception {
        try (StanClients clients = new StanClients(cluster)) {
            clients.open("publisher", cluster.awaitLeader()).publish("orders", payload);
        }
    }

    private static String asPrinted(byte[] payload) {
        return "\"channel\":\"orders\",\"data\":\"" + Base64.getEncoder().encodeToString(payload) + "\"}\n";
    }

    private static Path find(TestNode node, String prefix) throws IOException {
        try (Stream<Path> files = Files.find(
                node.data(),
                4,
                (file, attributes) -> file.getFileName().toString().startsWith(prefix))) {
            return files.findFirst().orElseThrow();
        }
    }

    @Test
    void shouldSalvageASingleNodeAndPrintALargeEncryptedMessage() throws Exception {
        byte[] payload = "large".repeat(400_000).getBytes(StandardCharsets.UTF_8);
        try (TestCluster cluster = TestCluster.startWith("max_payload: 4MB\n", 1, ENCRYPT)) {
            TestNode node = cluster.awaitLeader();
            publish(cluster, payload);
            node.stopAbruptly();
            Path segment = find(node, "log_inprogress_");
            byte[] bytes = Files.readAllBytes(segment);
            bytes[20] ^= 1;
            Files.write(segment, bytes);
            String config = node.file().toString();

            assertThat(recover("salvage", node.data().toString(), "-c", config))
                    .contains("repaired 1 entry")
                    .doesNotContain("missing");
            assertThat(recover("messages", find(node, "salvaged-").toString(), "-c", config))
                    .endsWith(asPrinted(payload));

            cluster.restart(node);
            publish(cluster, new byte[1]);
            await().until(() -> node.storedMessages() == 2);
        }
    }

    @Test
    void shouldKeepTheLastCopyInQuarantineAndRaiseAnAlarmAfterAForcedVote() throws Exception {
        byte[] payload = "the last copy".getBytes(StandardCharsets.UTF_8);
        try (TestCluster cluster = TestCluster.start(3)) {
            TestNode leader = cluster.awaitLeader();
            List<TestNode> followers =
                    cluster.nodes().stream().filter(node -> node != leader).toList();
            TestNode damaged = followers.get(1);
            followers.get(0).stopAbruptly();
            Path segment = find(damaged, "log_inprogress_");
            byte[] earlier = Files.readAllBytes(segment);
            publish(cluster, payload);
            leader.stopAbruptly();
            damaged.stopAbruptly();
            Files.write(segment, earlier);
            Directories.delete(damaged.data().resolve("db"));

            assertThat(recover("salvage", damaged.data().toString())).contains("built again", "are missing");
            recover("vote", damaged.data().toString());
            CompletableFuture<Void> started =
                    CompletableFuture.runAsync(damaged::start, task -> new Thread(task).start());
            followers.get(0).start();
            started.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            followers.forEach(TestNode::awaitReady);
            leader.start();

            await().until(() -> !leader.quarantined().isEmpty() && leader.isReady());
            assertThat(leader.page("/healthz").toString()).contains("the cluster has lost committed entries");
            assertThat(leader.metrics()).anyMatch(line -> line.startsWith("stanchion_lost_commits 1"));
            assertThat(recover("messages", find(leader, "quarantined-").toString()))
                    .endsWith(asPrinted(payload));
        }
    }
}
