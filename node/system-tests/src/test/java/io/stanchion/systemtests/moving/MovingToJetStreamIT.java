package io.stanchion.systemtests.moving;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.MessageConsumer;
import io.nats.client.PublishOptions;
import io.nats.client.api.ConsumerInfo;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.Documents;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Follows {@code deploy/docs/moving-to-jetstream.md} with the public client libraries, while orders are published and processed. */
@InSuite(Suite.JETSTREAM)
@Execution(CONCURRENT)
class MovingToJetStreamIT {
    private static final Path GUIDE = Documents.ROOT.resolve("deploy/docs/moving-to-jetstream.md");
    private static final int ORDERS_PER_STEP = 50;

    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<Long>> sequencesOfOrder = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> processedBy = new ConcurrentHashMap<>();
    private final AtomicInteger repeated = new AtomicInteger();

    /** Null ends the publishing thread. */
    private volatile @Nullable Publisher publisher;

    private interface Publisher {
        void publish(String id) throws IOException, InterruptedException, TimeoutException, JetStreamApiException;
    }

    @Test
    void shouldRunEveryJavaExampleOfTheGuide() {
        String source =
                Documents.text(Documents.files(".*/MovingToJetStreamIT.java").get(0));

        assertThat(Pattern.compile("(?s)```java\n(.*?)```")
                        .matcher(Documents.text(GUIDE))
                        .results())
                .hasSize(4)
                .allSatisfy(example -> assertThat(source).containsIgnoringWhitespaces(example.group(1)));
    }

    @Test
    void shouldMoveAPublisherAndThreeWorkersOneByOneWhileTheLeaderDies() throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (TestCluster cluster = TestCluster.startWith(configuration(), 3);
                StanClients clients = new StanClients(cluster)) {
            TestNode follower = cluster.awaitFollower();
            List<Subscription> oldWorkers = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                TestNode node = i == 2 ? cluster.awaitLeader() : follower;
                oldWorkers.add(startOldWorker("old-" + i, clients.open("old-" + i, node)));
            }
            publisher = oldPublisher(clients.open("shop", follower));
            Future<?> publishing = thread.submit(this::publishUntilStopped);
            awaitWorkOf("old-0", "old-1", "old-2");

            startNewWorker("new-0", clients.nats("new-0", follower));
            awaitWorkOf("new-0", "old-0", "old-1", "old-2");
            oldWorkers.get(0).close();
            awaitWorkOf("new-0", "old-1", "old-2");
            assertThat(repeated).as("repeated before the failover").hasValueLessThan(ORDERS_PER_STEP);

            cluster.stopLeader();
            awaitWorkOf("new-0", "old-1", "old-2");

            startNewWorker("new-1", clients.nats("new-1", follower));
            oldWorkers.get(1).close();
            awaitWorkOf("new-0", "new-1", "old-2");
            Connection shop = clients.nats("new-shop", follower);
            publisher = newPublisher(shop);
            awaitWorkOf("new-0", "new-1", "old-2");
            startNewWorker("new-2", clients.nats("new-2", follower));
            oldWorkers.get(2).unsubscribe(); // the last member would delete the group, were it not for the new workers
            awaitWorkOf("new-0", "new-1", "new-2");

            publisher = null;
            publishing.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertAllProcessed(shop);
        } finally {
            thread.shutdownNow();
        }
    }

    private static String configuration() {
        return Documents.codeOf(GUIDE).stream()
                        .filter(code -> code.startsWith("jetstream"))
                        .findFirst()
                        .orElseThrow() + "\n";
    }

    private void assertAllProcessed(Connection nats) throws Exception {
        await().untilAsserted(() -> {
            ConsumerInfo group = nats.jetStreamManagement().getConsumerInfo("orders:eu", "q:billing:workers");
            assertThat(group.getNumPending() + group.getNumAckPending()).isZero();
            assertThat(group.getAckFloor().getStreamSequence()).isEqualTo(confirmed.size());
        });
        assertThat(sequencesOfOrder.keySet()).isEqualTo(confirmed);
        assertThat(sequencesOfOrder)
                .allSatisfy((id, sequences) -> assertThat(sequences).containsExactly(Long.valueOf(id)));
        assertThat(repeated).hasValueLessThan(confirmed.size() / 2);
    }

    /** The ID of an order is the sequence that it must get. */
    private @Nullable Void publishUntilStopped() throws Exception {
        for (Publisher present = publisher; present != null; present = publisher) {
            String id = Integer.toString(confirmed.size() + 1);
            present.publish(id);
            confirmed.add(id);
        }
        return null;
    }

    private void awaitWorkOf(String... workers) {
        processedBy.clear();
        await().untilAsserted(() -> assertThat(processedBy)
                .containsKeys(workers)
                .allSatisfy((worker, orders) -> assertThat(orders.get() >= ORDERS_PER_STEP
                                || !List.of(workers).contains(worker))
                        .as(worker)
                        .isTrue()));
    }

    private void process(String worker, long sequence, byte[] order) {
        if (!sequencesOfOrder
                .computeIfAbsent(new String(order, UTF_8), id -> ConcurrentHashMap.newKeySet())
                .add(sequence)) {
            repeated.incrementAndGet();
        }
        processedBy.computeIfAbsent(worker, name -> new AtomicInteger()).incrementAndGet();
    }

    private static Publisher oldPublisher(StreamingConnection streaming) {
        return id -> {
            byte[] order = id.getBytes(UTF_8);
            streaming.publish("orders.eu", order);
        };
    }

    private static Publisher newPublisher(Connection nats) throws IOException {
        JetStream jetStream = nats.jetStream(io.nats.client.JetStreamOptions.builder()
                .requestTimeout(TIMEOUT)
                .build());
        return id -> {
            byte[] order = id.getBytes(UTF_8);
            jetStream.publish(
                    "orders.eu", order, PublishOptions.builder().messageId(id).build());
        };
    }

    private Subscription startOldWorker(String worker, StreamingConnection streaming) throws Exception {
        SubscriptionOptions options = new SubscriptionOptions.Builder()
                .durableName("billing")
                .deliverAllAvailable()
                .build();
        Subscription subscription = streaming.subscribe(
                "orders.eu", "workers", message -> process(worker, message.getSequence(), message.getData()), options);
        return subscription;
    }

    private MessageConsumer startNewWorker(String worker, Connection nats) throws Exception {
        ConsumerContext group = nats.getConsumerContext("orders:eu", "q:billing:workers");
        MessageConsumer consumer = group.consume(message -> {
            process(worker, message.metaData().streamSequence(), message.getData());
            message.ack();
        });
        return consumer;
    }
}
