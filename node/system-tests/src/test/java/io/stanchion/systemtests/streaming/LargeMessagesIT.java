package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Messages above 1 MB among small ones, on one cluster of three nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@InSuite(Suite.STREAMING)
class LargeMessagesIT {
    private static final int MIB = 1 << 20;

    /** Sizes on both sides of the limits of a payload and of its data. */
    private static final List<byte[]> MIXED =
            payloads(10, 3 * MIB, 10, 10, 10, MIB + 1, 2 * MIB, MIB, 10, MIB - 20, 10);

    private static TestCluster cluster;
    private static StanClients clients;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.startWith(
                "max_payload: 4MB\n", 3, List.of("dead_letters: [{ channel: poison, max_deliveries: 2 }]"));
        clients = new StanClients(cluster);
    }

    @AfterAll
    static void stop() throws Exception {
        clients.close();
        cluster.close();
    }

    @Test
    @Order(1)
    void shouldDeliverInThePublishersOrderWithAndWithoutPrefetch() throws Exception {
        StreamingConnection remote = clients.open("remote", cluster.awaitFollower());
        StreamingConnection local = clients.open("local", cluster.awaitLeader());
        List<Received> subscribers = new ArrayList<>();
        subscribers.add(subscribe(local, "mixed", options()));
        publishAll(remote, "mixed");
        subscribers.add(subscribe(remote, "mixed", options()));
        subscribers.add(subscribe(remote, "mixed", options().maxInFlight(1)));
        subscribers.add(subscribe(local, "mixed", options().maxInFlight(2)));
        Received group = new Received();
        remote.subscribe(
                "mixed",
                "group",
                group,
                options().maxInFlight(1).deliverAllAvailable().build());
        subscribers.add(group);

        subscribers.forEach(received -> awaitPayloads(received, MIXED));
    }

    @Test
    @Order(2)
    void shouldKeepTheOrderOfPlainMessagesBetweenNodes() throws Exception {
        Connection publisher = clients.nats("publisher", cluster.awaitLeader());
        Subscription subscription =
                clients.nats("subscriber", cluster.awaitFollower()).subscribe("plain");
        await().until(() -> {
            publisher.publish("plain", new byte[0]);
            return subscription.nextMessage(Duration.ofMillis(50)) != null;
        });
        MIXED.forEach(payload -> publisher.publish("plain", payload));

        List<byte[]> received = new ArrayList<>();
        while (received.size() < MIXED.size()) {
            received.add(subscription.nextMessage(TIMEOUT).getData());
            received.removeIf(payload -> payload.length == 0);
        }
        assertThat(fingerprints(received)).isEqualTo(fingerprints(MIXED));
    }

    @Test
    @Order(3)
    void shouldReturnTheMemoryOfMessagesThatAreNeverCompleted() throws Exception {
        TestNode node = cluster.awaitLeader();
        for (int i = 0; i < 20; i++) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.clientPort())) {
                socket.getOutputStream()
                        .write(("CONNECT {}\r\nPUB a " + 4 * MIB + "\r\nabc").getBytes(StandardCharsets.US_ASCII));
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            }
        }

        clients.open("patient", node).publish("after", MIXED.get(1));
    }

    @Test
    @Order(4)
    void shouldRedeliverAndThenStoreADeadLetter() throws Exception {
        StreamingConnection session = clients.open("poisoned", cluster.awaitFollower());
        byte[] payload = MIXED.get(1);
        session.publish("poison", payload);
        Received refused = subscribe(session, "poison", options().manualAcks().ackWait(Duration.ofSeconds(1)));
        Received dead = subscribe(session, "dead.poison", options());

        awaitPayloads(dead, List.of(payload));
        awaitPayloads(refused, List.of(payload, payload));
        assertThat(refused.all()).extracting(Message::isRedelivered).containsExactly(false, true);
        assertThat(dead.all().get(0).getReplyTo()).contains("\"channel\":\"poison\",\"sequence\":1,");
    }

    @Test
    @Order(5)
    void shouldLetAnOperatorPublishUpToMaxPayload() throws Exception {
        TestNode node = cluster.awaitFollower();
        String text = "0123456".repeat(300_000);

        assertThat(Shell.run(node, "publish", "manual", text).out()).isEqualTo("published 1 message to channel manual");
        assertThat(Shell.run(node, "publish", "manual", text + text).err())
                .startsWith("a message has 4200000 bytes, and the most");
        awaitPayloads(
                subscribe(clients.open("reader", node), "manual", options()),
                List.of(text.getBytes(StandardCharsets.US_ASCII)));
    }

    @Test
    @Order(6)
    void shouldHoldNoMemoryWhenAllIsDelivered() {
        for (TestNode node : cluster.nodes()) {
            await().untilAsserted(() -> assertThat(node.metrics())
                    .filteredOn(line -> line.startsWith("stanchion_large_messages_"))
                    .hasSize(6)
                    .allMatch(line -> line.endsWith(" 0.0")));
        }
    }

    @Test
    @Order(7)
    void shouldDeliverStoredMessagesAfterTheLimitWasLoweredAndTheLeaderHasDied() throws Exception {
        TestNode follower = cluster.awaitFollower();
        StreamingConnection session = clients.open("survivor", follower);
        publishAll(session, "kept");
        for (TestNode node : cluster.nodes()) {
            node.reload(text -> text.replace("max_payload: 4MB", "max_payload: 1MB"));
        }
        cluster.stopLeader();

        awaitPayloads(subscribe(session, "kept", options()), MIXED);
    }

    private static List<byte[]> payloads(int... sizes) {
        Random random = new Random(1);
        List<byte[]> payloads = Arrays.stream(sizes).mapToObj(byte[]::new).toList();
        payloads.forEach(random::nextBytes);
        return payloads;
    }

    /** Does not wait between the messages, so that a small one could pass a large one. */
    private static void publishAll(StreamingConnection session, String channel) throws Exception {
        List<String> answers = new CopyOnWriteArrayList<>();
        for (byte[] payload : MIXED) {
            session.publish(
                    channel, payload, (guid, error) -> answers.add(error == null ? "stored" : error.toString()));
        }
        await().until(() -> answers.size() == MIXED.size());
        assertThat(answers).containsOnly("stored");
    }

    private static Received subscribe(StreamingConnection session, String channel, SubscriptionOptions.Builder options)
            throws Exception {
        Received received = new Received();
        session.subscribe(channel, received, options.deliverAllAvailable().build());
        return received;
    }

    private static void awaitPayloads(Received received, List<byte[]> expected) {
        received.awaitCount(expected.size());
        assertThat(fingerprints(received.all().stream().map(Message::getData).toList()))
                .isEqualTo(fingerprints(expected));
    }

    private static List<String> fingerprints(List<byte[]> payloads) {
        return payloads.stream()
                .map(payload -> payload.length + ":" + Arrays.hashCode(payload))
                .toList();
    }
}
