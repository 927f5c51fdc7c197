package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.ObjectStoreConfiguration;
import io.stanchion.node.cli.command.CommandTree;
import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.TestDatabase;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.StoredSecrets;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** Backups, rebuilt nodes, encryption, digests and the memory budget, with a stream, a consumer, a bucket and an object. */
@InSuite(Suite.JETSTREAM)
@Execution(CONCURRENT)
class JetStreamStorageIT {
    private static final List<String> ENCRYPT = List.of("encrypt: true", "encryption_key: \"open sesame\"");
    private static final List<String> COMPARE_OFTEN = List.of("compare_interval: \"1s\"");
    private static final String MESSAGE_ID = "Nats-Msg-Id: identifier-of-mine";
    private static final String[] SECRETS = {
        "subject-of-mine",
        "words-of-mine",
        "header-of-mine",
        "identifier-of-mine",
        "consumer-of-mine",
        "bucket-of-mine",
        "key-of-mine",
        "object-of-mine"
    };
    private static final byte[] OBJECT = "words-of-mine".repeat(30_000).getBytes(UTF_8);

    @TempDir
    private Path backups;

    private static JetStreamClient connect(TestCluster cluster) throws IOException {
        return new JetStreamClient(new JetStreamServer.Nodes(cluster));
    }

    /** Returns the output of a command that succeeds. */
    private static String run(String... words) {
        StringWriter out = new StringWriter();
        int status = CommandTree.create()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(words);
        assertThat(status).as(out.toString()).isZero();
        return out.toString();
    }

    /** Message 3 is deleted. The consumer has acknowledged 1 and 4, and holds 2. */
    private static void fill(TestCluster cluster) throws Exception {
        try (JetStreamClient js = connect(cluster)) {
            js.createStreamOfFive("'duplicate_window':" + TimeUnit.HOURS.toNanos(1));
            js.publish("s.subject-of-mine", "words-of-mine", MESSAGE_ID, "Note: header-of-mine")
                    .has("'seq':6");
            js.deleteMessage(3).succeeds();
            js.putConsumer("consumer-of-mine", "'ack_policy':'explicit','filter_subject':'s.subject-of-mine'")
                    .succeeds();
            js.createConsumer("'ack_wait':" + TimeUnit.HOURS.toNanos(1));
            List<JetStreamFrame> delivered = js.pull(3).receives(1, 2, 4);
            js.ack(delivered.get(0), "");
            js.ack(delivered.get(2), "");

            Connection library = js.library();
            library.keyValueManagement()
                    .create(KeyValueConfiguration.builder()
                            .name("bucket-of-mine")
                            .build());
            library.keyValue("bucket-of-mine").put("key-of-mine", "old");
            library.keyValue("bucket-of-mine").put("key-of-mine", "words-of-mine");
            library.objectStoreManagement()
                    .create(ObjectStoreConfiguration.builder().name("objects").build());
            library.objectStore("objects").put("object-of-mine", OBJECT);
        }
    }

    /** Changes nothing. */
    private static void assertFilled(TestCluster cluster) throws Exception {
        try (JetStreamClient js = connect(cluster)) {
            js.assertState("'messages':5,'last_seq':6,'num_subjects':3,'num_deleted':1,'consumer_count':2");
            js.api("STREAM.MSG.GET.S", "'last_by_subj':'s.b'").has("'message':{'seq':4}");
            js.publish("s.a", "again", MESSAGE_ID).has("'seq':6,'duplicate':true");
            js.consumerInfo().has("'ack_floor':{'stream_seq':1}");
            js.api("CONSUMER.INFO.S.consumer-of-mine").has("'num_pending':1");

            Connection library = js.library();
            assertThat(library.keyValue("bucket-of-mine").history("key-of-mine"))
                    .extracting(KeyValueEntry::getValueAsString)
                    .containsExactly("words-of-mine");
            ByteArrayOutputStream object = new ByteArrayOutputStream();
            library.objectStore("objects").get("object-of-mine", object);
            assertThat(object.toByteArray()).isEqualTo(OBJECT);
        }
    }

    /** Awaits a comparison that includes all that is applied now. */
    private static void assertEqualReplicas(TestCluster cluster) throws IOException {
        long applied = cluster.awaitLeader().page("/api/cluster").findValues("applied_index").stream()
                .mapToLong(JsonNode::asLong)
                .max()
                .orElseThrow();
        try (JetStreamClient js = connect(cluster)) { // replicas are compared only after a change
            js.api("STREAM.CREATE.marker", "'name':'marker'").succeeds();
            js.api("STREAM.DELETE.marker").succeeds();
        }
        for (TestNode node : cluster.nodes()) {
            JsonNode replicas = await().until(
                            () -> node.page("/streaming/serverz").path("replicas"),
                            compared -> compared.path("equal_index").asLong() >= applied);
            assertThat(replicas.path("mismatches").asInt()).isZero();
            assertThat(node.quarantined()).isEmpty();
        }
    }

    @Test
    void shouldRebuildAFollowerAndRestoreABackupWithoutAnythingReadableOnDisk() throws Exception {
        try (TestCluster cluster = TestCluster.start(3, JetStreamServer.ENABLED, ENCRYPT, COMPARE_OFTEN)) {
            TestNode first = cluster.nodes().get(0);
            fill(cluster);
            String config = first.file().toString();
            run("backup", backups.toString(), "-c", config);
            assertThat(run("backup", "verify", backups.toString(), "-c", config))
                    .contains("messages in 3 streams");

            TestNode emptied = cluster.awaitFollower();
            emptied.stopAbruptly();
            emptied.loseData();
            cluster.restart(emptied);
            assertEqualReplicas(cluster);
            cluster.transfer(emptied);
            assertFilled(cluster);

            cluster.nodes().forEach(TestNode::stopAbruptly);
            assertThat(run("check-upgrade", first.data().toString(), "-c", config))
                    .contains("messages in 3 streams");
            assertThat(StoredSecrets.find(backups, SECRETS)).isEmpty();
            for (TestNode node : cluster.nodes()) {
                assertThat(StoredSecrets.find(node.data(), SECRETS)).isEmpty();
                node.loseData();
            }

            assertThat(run("restore", backups.toString(), "-c", config)).contains("messages in 3 streams");
            cluster.nodes().forEach(cluster::restart); // the restored node first
            assertEqualReplicas(cluster);
            cluster.transfer(cluster.awaitFollower()); // it has its data from a checkpoint
            assertFilled(cluster);
            try (JetStreamClient js = connect(cluster)) {
                js.publish("s.a", "new").has("'seq':7");
            }
        }
    }

    @Test
    void shouldCountStreamsInABackupAndStoreTheirNamesReadablyWithoutEncryption() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 1)) {
            TestNode node = cluster.awaitLeader();
            fill(cluster);
            eventually(() -> assertThat(
                            run("backup", backups.toString(), "-c", node.file().toString()))
                    .contains("0 messages in 0 channels and 10 messages in 3 streams"));
            assertThat(run("backup", "list", backups.toString())).containsPattern("STREAMS.*\\R.* 0 +3 +10 ");

            node.stop();
            assertThat(String.join("\n", StoredSecrets.find(node.data(), SECRETS)))
                    .contains(SECRETS);
        }
    }

    @Test
    void shouldSayThatAnExportLeavesStreamsOut() throws Exception {
        TestDatabase target = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 1)) {
            String config = cluster.awaitLeader().file().toString();
            fill(cluster);
            eventually(() -> run("publish", "orders", "exported", "-c", config));

            assertThat(run("export", "--sql", target.source(), "-c", config))
                    .contains(
                            "left out, because nats-streaming-server has no JetStream: 10 messages in 3 streams",
                            "Exported 1 message in 1 channel");
        }
    }

    @Test
    void shouldChargeStreamsAndConsumersToTheMemoryBudgetUntilTheyAreDeleted() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 1, List.of("max_memory: 1MB"));
                JetStreamClient js = connect(cluster)) {
            TestNode node = cluster.awaitLeader();
            long unused = node.page("/streaming/memoryz").at("/state/bytes").asLong();
            js.createStreamOfFive();
            String description = "'description':'" + "x".repeat(4_000) + "'";
            int created = 0;
            while (!js.putConsumer("C" + created, description).json().has("error")) {
                assertThat(++created).as("consumers in 1 MB").isLessThan(250);
            }

            assertThat(js.putConsumer("last", description).text("/error/description"))
                    .contains("memory");
            assertThat(js.api(
                                    "STREAM.CREATE.T",
                                    "'name':'T'," + description + ",'metadata':{'a':'" + "x".repeat(50_000) + "'}")
                            .text("/error/description"))
                    .contains("memory");
            assertThat(node.page("/streaming/memoryz")
                            .at("/state/users/0/bytes")
                            .asLong())
                    .isGreaterThan(created * 4_000L);
            js.publish("s.a", "still stored").succeeds();

            js.deleteStreams();
            eventually(() -> assertThat(
                            node.page("/streaming/memoryz").at("/state/bytes").asLong())
                    .isEqualTo(unused));
        }
    }
}
