package io.stanchion.node.it;

import static io.stanchion.node.it.ClusterTestBase.options;
import static io.stanchion.node.it.ClusterTestBase.publish;
import static io.stanchion.node.it.ClusterTestBase.subscribe;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.stanchion.node.it.LinkedCluster.Kind;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Soak;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The Java streaming client at a real NATS server, which is linked to three nodes in each of the four ways. */
@Soak
class StreamingBehindLinksIT {
    private static final String EACH_LINK = "io.stanchion.node.it.LinkedCluster#all";
    private static final String CHANNEL = "orders";

    @ParameterizedTest
    @MethodSource(EACH_LINK)
    void shouldConnectPublishResumeADurableAndClose(Kind kind, Version version) throws Exception {
        try (LinkedCluster linked = LinkedCluster.start(kind, version, 3)) {
            TestNode leader = linked.cluster().awaitLeader();
            for (String text : List.of("first session", "second session")) {
                try (StreamingConnection session = linked.open("alice")) {
                    publish(session, CHANNEL, text);
                    Received received = new Received();
                    Subscription durable = subscribe(
                            session,
                            CHANNEL,
                            received,
                            options().durableName("d").deliverAllAvailable().manualAcks());
                    received.awaitTexts(text);
                    received.ackAll();
                    durable.close();
                }
                await().until(() ->
                        leader.page("/streaming/serverz").path("clients").asInt(-1) == 0);
            }
            assertThat(leader.storedMessages()).isEqualTo(2);
        }
    }

    /** The subscribers draw a copy of each publish to every node, which must not store it. */
    @ParameterizedTest
    @MethodSource(EACH_LINK)
    void shouldStoreAsynchronousPublishesOnceAndInOrderWhileEveryNodeHasASubscriberToEverything(
            Kind kind, Version version) throws Exception {
        int count = 100_000;
        try (LinkedCluster linked = LinkedCluster.start(kind, version, 3)) {
            List<AtomicInteger> copies = new ArrayList<>();
            for (TestNode node : linked.cluster().nodes()) {
                copies.add(countPublishes(linked.connect("nats://127.0.0.1:" + node.clientPort())));
            }
            StreamingConnection session = linked.open("alice");
            Publisher publisher = new Publisher(session);
            publisher.publish(count);
            publisher.awaitAcks();

            assertStoredInOrder(session, count);
            await().untilAsserted(() ->
                    assertThat(copies).extracting(AtomicInteger::get).containsOnly(count + 1));
        }
    }

    @ParameterizedTest
    @MethodSource(EACH_LINK)
    void shouldHideTheDeathOfALeaderThatDoesNotServeTheLink(Kind kind, Version version) throws Exception {
        int batch = 1_000;
        try (LinkedCluster linked = LinkedCluster.start(kind, version, 3)) {
            TestCluster cluster = linked.cluster();
            TestNode serving = linked.awaitServingNode();
            if (cluster.awaitLeader() == serving) {
                cluster.transfer(cluster.awaitFollower());
            }
            StreamingConnection session = linked.open("alice");
            Received live = new Received();
            subscribe(session, CHANNEL, live, options().ackWait(Duration.ofSeconds(5)));
            Publisher publisher = new Publisher(session);
            publisher.publish(batch);

            assertThat(cluster.stopLeader()).isNotSameAs(serving);
            publisher.publish(batch);
            linked.open("during-the-election").close();
            publisher.awaitAcks();

            await().until(() -> live.sequences().stream().distinct().count() == 2L * batch);
            assertStoredInOrder(session, 2 * batch);
            assertThat(linked.awaitServingNode()).isSameAs(serving);
            assertThat(linked.lost()).isEmpty();
        }
    }

    private static AtomicInteger countPublishes(Connection connection) throws Exception {
        AtomicInteger count = new AtomicInteger();
        connection
                .createDispatcher(message -> {
                    if (message.getSubject().startsWith("_STAN.pub.")) {
                        count.incrementAndGet();
                    }
                })
                .subscribe(">");
        connection.flush(TIMEOUT);
        return count;
    }

    /** A last message proves that the channel holds nothing else. */
    private static void assertStoredInOrder(StreamingConnection session, int count) throws Exception {
        publish(session, CHANNEL, Integer.toString(count));
        Received stored = new Received();
        subscribe(session, CHANNEL, stored, options().deliverAllAvailable().ackWait(TIMEOUT));
        stored.awaitCount(count + 1);
        assertThat(stored.texts())
                .isEqualTo(IntStream.rangeClosed(0, count)
                        .mapToObj(Integer::toString)
                        .toList());
    }

    /** Publishes the numbers from 0 without waiting for each acknowledgement. */
    private static final class Publisher {
        /** Below the queue limit of the client library, which drops what exceeds it. */
        private static final int IN_FLIGHT_MAX = 4_096;

        private final StreamingConnection session;
        private final Semaphore window = new Semaphore(IN_FLIGHT_MAX);
        private final Queue<Exception> errors = new ConcurrentLinkedQueue<>();
        private int next;

        Publisher(StreamingConnection session) {
            this.session = session;
        }

        void publish(int count) throws Exception {
            for (int i = 0; i < count; i++) {
                window.acquire();
                session.publish(CHANNEL, Integer.toString(next++).getBytes(UTF_8), (guid, error) -> {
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
