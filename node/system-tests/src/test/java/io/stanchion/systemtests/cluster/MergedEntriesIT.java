package io.stanchion.systemtests.cluster;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.node.storage.LogSalvage;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A failover while the leader merges the batches of busy gateways. Each node has its own publishers and its own subject. */
@InSuite(Suite.FAILOVER)
class MergedEntriesIT {
    private static final int PUBLISHERS_PER_NODE = 4;
    private static final int ENTRIES_PER_LEADER = 10;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private volatile boolean isPublishing = true;

    @AfterEach
    void stopPublishers() {
        isPublishing = false;
        threads.shutdown();
    }

    @Test
    void shouldKeepEveryAcknowledgedMessageOnceWhenAMergingLeaderDies() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 3)) {
            try (JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
                eventually(js::createStream);
            }
            List<Future<?>> publishers = new ArrayList<>();
            for (TestNode node : cluster.nodes()) {
                for (int i = 0; i < PUBLISHERS_PER_NODE; i++) {
                    publishers.add(startPublisher(node, node.id() + i));
                }
            }
            awaitMoreMergedEntries(cluster.awaitLeader());

            TestNode stopped = cluster.stopLeader();
            awaitMoreMergedEntries(cluster.awaitLeader());
            stopPublishers();
            for (Future<?> publisher : publishers) {
                publisher.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            cluster.restart(stopped);
            cluster.transfer(stopped);

            List<String> stored = readAll(cluster, stopped);
            assertThat(stored).doesNotHaveDuplicates();
            acknowledged.forEach((body, sequence) ->
                    assertThat(stored.get(sequence.intValue() - 1)).isEqualTo(body));
        }
    }

    private Future<?> startPublisher(TestNode node, String name) throws IOException, InterruptedException {
        Connection connection = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + node.clientPort())
                .connectionTimeout(TIMEOUT)
                .noReconnect()
                .build());
        return threads.submit(() -> {
            try (connection) {
                for (int i = 0; isPublishing && connection.getStatus() == Connection.Status.CONNECTED; i++) {
                    publish(connection, "s." + node.id(), name + "-" + i);
                }
            }
            return null;
        });
    }

    private void publish(Connection connection, String subject, String body) {
        try {
            acknowledged.put(
                    body,
                    connection
                            .jetStream()
                            .publish(subject, body.getBytes(UTF_8))
                            .getSeqno());
        } catch (IOException | JetStreamApiException | IllegalStateException e) {
            // The outcome is unknown: the message may be stored, but not twice.
        }
    }

    private static void awaitMoreMergedEntries(TestNode node) {
        // The node writes to its log meanwhile, and renames a segment when the term changes.
        long before = await().ignoreExceptions().until(() -> mergedEntries(node), count -> true);
        await().ignoreExceptions().until(() -> mergedEntries(node), count -> count >= before + ENTRIES_PER_LEADER);
    }

    private static long mergedEntries(TestNode node) throws IOException {
        Map<Long, Set<ByteString>> subjects = new HashMap<>();
        LogSalvage.readMessages(
                node.data(),
                Encryption.off(),
                message -> subjects.computeIfAbsent(message.index(), index -> new HashSet<>())
                        .add(message.fields().subject()));
        return subjects.values().stream().filter(ofEntry -> ofEntry.size() > 1).count();
    }

    private static List<String> readAll(TestCluster cluster, TestNode node) throws IOException {
        List<String> bodies = new ArrayList<>();
        try (JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster), node.clientPort())) {
            eventually(() -> {
                for (long last = js.streamInfo().number("/state/last_seq"); bodies.size() < last; ) {
                    String data = js.getMessage(bodies.size() + 1).text("/message/data");
                    bodies.add(new String(Base64.getDecoder().decode(data), UTF_8));
                }
            });
        }
        return bodies;
    }
}
