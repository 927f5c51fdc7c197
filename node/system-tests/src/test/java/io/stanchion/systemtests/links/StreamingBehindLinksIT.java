package io.stanchion.systemtests.links;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The Java streaming client at a real NATS server, which is linked to three nodes in each of the four ways. The tests share the cluster. */
@ParameterizedClass
@MethodSource("io.stanchion.systemtests.fixture.LinkedCluster#all")
@InSuite(Suite.LINKS)
class StreamingBehindLinksIT {
    private static final String MARKER = "marker";

    private static LinkedCluster linked;

    @Parameter(0)
    LinkKind kind;

    @Parameter(1)
    Version version;

    @BeforeParameterizedClassInvocation
    static void start(LinkKind kind, Version version) throws Exception {
        linked = LinkedCluster.startStable(kind, version);
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    static void stop() throws Exception {
        try (LinkedCluster started = linked) {
            linked = null;
        }
    }

    @BeforeEach
    void reset() throws Exception {
        linked.reset();
    }

    @Test
    void shouldConnectPublishResumeADurableAndClose() throws Exception {
        TestNode node = linked.awaitServingNode();
        for (String text : List.of("first session", "second session")) {
            try (StreamingConnection session = linked.open("alice")) {
                publish(session, "resumed", text);
                Received received = new Received();
                Subscription durable = subscribe(
                        session,
                        "resumed",
                        received,
                        options().durableName("d").deliverAllAvailable().manualAcks());
                received.awaitTextsOnceOrMore(text);
                received.ackAll();
                durable.close();
            }
            await().until(() ->
                    !node.page("/streaming/clientsz").findValuesAsText("id").contains("alice"));
        }
        assertThat(node.page("/streaming/channelsz?channel=resumed")
                        .path("msgs")
                        .asInt())
                .isEqualTo(2);
    }

    /** The subscribers draw a copy of each publish to every node, which must not store it. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldStoreAsynchronousPublishesOnceAndInOrderWhileEveryNodeHasASubscriberToEverything() throws Exception {
        int count = 100_000;
        List<Connection> observers = new ArrayList<>();
        List<AtomicInteger> copies = new ArrayList<>();
        for (TestNode node : linked.cluster().nodes()) {
            Connection observer = linked.connect("nats://127.0.0.1:" + node.clientPort());
            observers.add(observer);
            copies.add(countPublishes(observer));
        }
        try (StreamingConnection session = linked.open("bob")) {
            await().until(() -> {
                session.getNatsConnection().publish(MARKER, new byte[0]);
                return copies.stream().allMatch(each -> each.get() >= 0);
            });
            Publisher publisher = new Publisher(session, "many");
            publisher.publish(count);
            publisher.awaitAcks();

            await().untilAsserted(() ->
                    assertThat(copies).extracting(AtomicInteger::get).containsOnly(count));
            for (Connection observer : observers) {
                observer.close();
            }
            assertStoredInOrder(session, "many", count);
        }
    }

    @Test
    void shouldHideTheDeathOfALeaderThatDoesNotServeTheLink() throws Exception {
        int batch = 1_000;
        TestCluster cluster = linked.cluster();
        TestNode serving = linked.awaitServingFollower();
        StreamingConnection session = linked.open("carol");
        Received live = new Received();
        subscribe(session, "failover", live, options().ackWait(Duration.ofSeconds(5)));
        Publisher publisher = new Publisher(session, "failover");
        publisher.publish(batch);

        assertThat(cluster.stopLeader()).isNotSameAs(serving);
        publisher.publish(batch);
        linked.open("during-the-election").close();
        publisher.awaitAcks();

        await().until(() -> live.sequences().stream().distinct().count() == 2L * batch);
        assertStoredInOrder(session, "failover", 2 * batch);
        assertThat(linked.awaitServingNode()).isSameAs(serving);
        assertThat(linked.lost()).isEmpty();
        session.close();
    }

    @Test
    void shouldRefuseAPublishWhoseChannelDiffersFromItsSubject() throws Exception {
        try (RawStanClient far =
                new RawStanClient(linked.reference().port(), linked.cluster().clusterId())) {
            assertThat(far.connect("mallory").getError()).isEmpty();
            PubMsg message = PubMsg.newBuilder()
                    .setClientId("mallory")
                    .setGuid("guid")
                    .setSubject("orders")
                    .build();

            assertThat(far.publish("public", message).getError()).isEqualTo(StanErrors.INVALID_PUBLISH);
            assertThat(far.publish("orders", message).getError()).isEmpty();

            assertThat(linked.cluster()
                            .awaitLeader()
                            .page("/streaming/channelsz?channel=orders")
                            .path("msgs")
                            .asInt())
                    .isEqualTo(1);
        }
    }

    /** The count is -1 until a marker has shown that the real server knows the subscription. */
    private static AtomicInteger countPublishes(Connection connection) throws Exception {
        AtomicInteger count = new AtomicInteger(-1);
        connection
                .createDispatcher(message -> {
                    if (message.getSubject().startsWith("_STAN.pub.")) {
                        count.incrementAndGet();
                    } else if (message.getSubject().equals(MARKER)) {
                        count.compareAndSet(-1, 0);
                    }
                })
                .subscribe(">");
        connection.flush(TIMEOUT);
        return count;
    }

    /** A last message proves that the channel holds nothing else. */
    private static void assertStoredInOrder(StreamingConnection session, String channel, int count) throws Exception {
        publish(session, channel, Integer.toString(count));
        Map<Long, String> stored = new ConcurrentHashMap<>();
        session.subscribe(
                channel,
                message -> stored.put(message.getSequence(), new String(message.getData(), UTF_8)),
                options().deliverAllAvailable().ackWait(TIMEOUT).build());
        await().atMost(TIMEOUT.multipliedBy(3)).until(() -> stored.size() > count);
        assertThat(IntStream.rangeClosed(0, count)
                        .filter(i -> !Integer.toString(i).equals(stored.get(i + 1L)))
                        .limit(10))
                .as("messages that are not at their sequence")
                .isEmpty();
    }

    /** Publishes the numbers from 0 without waiting for each acknowledgement. */
    private static final class Publisher {
        /** Below the queue limit of the client library, which drops what exceeds it. */
        private static final int IN_FLIGHT_MAX = 4_096;

        private final StreamingConnection session;
        private final String channel;
        private final Semaphore window = new Semaphore(IN_FLIGHT_MAX);
        private final Queue<Exception> errors = new ConcurrentLinkedQueue<>();
        private int next;

        Publisher(StreamingConnection session, String channel) {
            this.channel = channel;
            this.session = session;
        }

        void publish(int count) throws Exception {
            for (int i = 0; i < count; i++) {
                window.acquire();
                session.publish(channel, Integer.toString(next++).getBytes(UTF_8), (guid, error) -> {
                    if (error != null) {
                        errors.add(error);
                    }
                    window.release();
                });
            }
        }

        void awaitAcks() throws InterruptedException {
            assertThat(window.tryAcquire(IN_FLIGHT_MAX, TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("all publishes are answered")
                    .isTrue();
            assertThat(errors).isEmpty();
        }
    }
}
