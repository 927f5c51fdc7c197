package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that fails on one message, seen with the public client library, while leaders die. */
@InSuite(Suite.STREAMING)
class DeadLetterIT {
    private TestCluster cluster;
    private StanClients clients;

    @BeforeEach
    void start() throws Exception {
        cluster = TestCluster.start(
                3, List.of("dead_letters: [{ channel: \"orders.*\", durable: \"bill*\", max_deliveries: 3 }]"));
        clients = new StanClients(cluster);
    }

    @AfterEach
    void stop() throws Exception {
        clients.close();
        cluster.close();
    }

    private static SubscriptionOptions durable(String name) {
        return options()
                .durableName(name)
                .manualAcks()
                .maxInFlight(1)
                .ackWait(Duration.ofSeconds(1))
                .deliverAllAvailable()
                .build();
    }

    @Test
    void shouldMoveAMessageToTheDeadLettersAlthoughTheLeaderDies() throws Exception {
        StreamingConnection session = clients.open("shop", cluster.awaitFollower());
        for (String text : List.of("good", "bad", "good too")) {
            session.publish("orders.eu", text.getBytes(UTF_8));
        }
        Received received = new Received();
        session.subscribe(
                "orders.eu",
                message -> {
                    received.onMessage(message);
                    if (!new String(message.getData(), UTF_8).equals("bad")) {
                        acknowledge(message);
                    }
                },
                durable("billing"));
        received.awaitCount(3); // the bad one has come twice
        cluster.stopLeader();

        Received dead = new Received();
        session.subscribe(
                "dead.orders.eu", dead, options().deliverAllAvailable().build());
        dead.awaitTexts("bad");
        received.awaitCount(received.texts().lastIndexOf("bad") + 2);

        List<String> texts = received.texts();
        assertThat(texts.get(texts.size() - 1)).isEqualTo("good too");
        assertThat(texts.stream().filter("bad"::equals)).hasSizeBetween(3, 5); // once more for the change of the leader
        assertThat(dead.all().get(0).getReplyTo())
                .startsWith("{\"reason\":\"max_deliveries\",\"deliveries\":3,\"channel\":\"orders.eu\",\"sequence\":2,")
                .endsWith(",\"client\":\"shop\",\"durable\":\"billing\"}");

        await().untilAsserted(() -> assertThat(Shell.run(cluster.awaitLeader(), "resend", "orders.eu", "billing")
                        .out())
                .startsWith("sent 1 dead letter"));
        await().untilAsserted(() -> assertThat(received.texts()).containsSubsequence("good too", "bad"));
    }

    private static void acknowledge(Message message) {
        try {
            message.ack();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
