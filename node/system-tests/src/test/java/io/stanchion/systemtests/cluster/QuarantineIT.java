package io.stanchion.systemtests.cluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.systemtests.fixture.ConnectedTo;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node whose data is quarantined copies it from the other nodes, and clients do not notice. */
@Execution(CONCURRENT)
@InSuite(Suite.RECOVERY)
class QuarantineIT {
    private static final int MESSAGES = 20_000;

    private TestCluster cluster;
    private StanClients clients;

    @BeforeEach
    void startCluster() throws Exception {
        cluster = TestCluster.start(3);
        clients = new StanClients(cluster);
    }

    @AfterEach
    void stopCluster() throws Exception {
        clients.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldGetItsDataBackFromTheOthersUnderLoad(ConnectedTo connectedTo) throws Exception {
        TestNode doubted = connectedTo.of(cluster);
        TestNode other = cluster.nodes().stream()
                .filter(node -> node != doubted)
                .findFirst()
                .orElseThrow();
        StreamingConnection publisher = clients.open("publisher", other, options -> options.pubAckWait(TIMEOUT));
        CountDownLatch settled = new CountDownLatch(MESSAGES);
        BitSet failed = new BitSet();
        for (int i = 0; i < MESSAGES; i++) {
            int number = i;
            publisher.publish("orders", new byte[256], (guid, failure) -> {
                if (failure != null) {
                    failed.set(number);
                }
                settled.countDown();
            });
            if (i == MESSAGES / 4) {
                doubted.quarantine("the test says so");
            }
        }
        assertThat(settled.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(failed.cardinality()).isZero();

        await().until(() -> doubted.quarantined().contains("the test says so") && doubted.isReady());
        await().untilAsserted(() -> assertThat(doubted.storedMessages()).isEqualTo(MESSAGES));
        assertThat(doubted.data()).isDirectoryContaining("glob:**/quarantined-*");
        assertThat(doubted.data().resolve("quarantine")).doesNotExist();
        cluster.awaitReady();
    }

    @ParameterizedTest
    @EnumSource
    void shouldMendWhatItsDiskHasSpoiltWhileItWasDown(ConnectedTo connectedTo) throws Exception {
        TestNode spoilt = connectedTo.of(cluster);
        TestNode other = cluster.nodes().stream()
                .filter(node -> node != spoilt)
                .findFirst()
                .orElseThrow();
        StreamingConnection publisher = clients.open("publisher", other, options -> options.pubAckWait(TIMEOUT));
        publisher.publish("orders", new byte[256]);
        AtomicInteger stored = new AtomicInteger(1);
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            while (!done.get()) {
                publish(publisher);
                stored.incrementAndGet();
            }
        });
        spoilt.stopAbruptly();
        truncateATable(spoilt.data().resolve("db"));
        spoilt.start();
        await().until(spoilt::isReady);
        done.set(true);
        load.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(spoilt.quarantined()).hasSize(1);
        assertThat(spoilt.data()).isDirectoryContaining("glob:**/quarantined-*");
        await().untilAsserted(() -> assertThat(spoilt.storedMessages()).isEqualTo(stored.get()));
    }

    private static void publish(StreamingConnection publisher) {
        try {
            publisher.publish("orders", new byte[256]);
        } catch (IOException | TimeoutException e) {
            throw new IllegalStateException("a client has noticed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static void truncateATable(Path database) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(table);
            Files.write(table, Arrays.copyOf(bytes, bytes.length / 2));
        }
    }

    @Test
    void shouldLetAnotherNodeDeliverAMessageWhoseBlobIsCorrupt() throws Exception {
        byte[] payload = new byte[8192];
        new Random(1).nextBytes(payload);
        try (StanClients before = new StanClients(cluster)) {
            before.open("publisher", cluster.awaitLeader()).publish("orders", payload);
        }
        TestNode spoilt = cluster.awaitFollower();
        await().until(() -> spoilt.storedMessages() == 1);
        spoilt.stopAbruptly(); // moves the message from its memory to a blob file
        cluster.restart(spoilt);
        cluster.transfer(spoilt);
        flipABitOfABlob(spoilt.data().resolve("db"));

        CompletableFuture<byte[]> received = new CompletableFuture<>();
        clients.open("subscriber", cluster.awaitFollower())
                .subscribe(
                        "orders",
                        message -> received.complete(message.getData()),
                        new SubscriptionOptions.Builder().deliverAllAvailable().build());

        assertThat(received.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(payload);
        await().until(() -> !spoilt.quarantined().isEmpty() && spoilt.isReady());
    }

    private static void flipABitOfABlob(Path database) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            Path blob = files.filter(file -> file.toString().endsWith(".blob"))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(blob);
            bytes[bytes.length / 2] ^= 1;
            Files.write(blob, bytes, StandardOpenOption.WRITE);
        }
    }

    @Test
    void shouldKeepItsDataInUseWhileAnotherNodeIsDown() throws Exception {
        TestNode doubted = cluster.awaitLeader();
        TestNode down = cluster.awaitFollower();
        down.stopAbruptly();
        StreamingConnection publisher = clients.open("publisher", doubted);
        doubted.quarantine("the test says so");
        await().until(() -> !doubted.isLeader());
        assertThat(doubted.health()).contains("can't be trusted: the test says so");
        publisher.publish("orders", new byte[1]);
        assertThat(doubted.quarantined()).isEmpty();

        down.start();
        await().until(() -> !doubted.quarantined().isEmpty() && doubted.isReady());
        cluster.awaitReady();
    }
}
