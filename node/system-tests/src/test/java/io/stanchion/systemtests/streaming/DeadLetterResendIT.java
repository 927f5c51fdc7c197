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

/** The dead letter of a durable is sent back after its channel has deleted the original. */
@InSuite(Suite.STREAMING)
class DeadLetterResendIT {
    private TestCluster cluster;
    private StanClients clients;

    @BeforeEach
    void start() throws Exception {
        cluster = TestCluster.start(
                3, List.of("dead_letters: [{ channel: \"orders.*\", durable: \"bill*\", max_deliveries: 1 }]"));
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
    void shouldResendAPurgedMessageAlthoughTheLeaderDies() throws Exception {
        StreamingConnection session = clients.open("shop", cluster.awaitFollower());
        session.publish("orders.eu", "bad".getBytes(UTF_8));
        Received dead = new Received();
        session.subscribe(
                "dead.orders.eu", dead, options().deliverAllAvailable().build());
        Received first = new Received();
        var failing = session.subscribe("orders.eu", first, durable("billing"));
        dead.awaitTexts("bad");
        failing.close();

        assertThat(Shell.run(cluster.awaitLeader(), "purge", "--yes", "orders.eu", "--all")
                        .out())
                .startsWith("deleted 1 message");
        assertThat(Shell.run(cluster.awaitLeader(), "resend", "orders.eu", "billing")
                        .out())
                .startsWith("sent 1 dead letter");
        cluster.stopLeader();
        Received again = new Received();
        session.subscribe("orders.eu", again, durable("billing"));

        await().until(() -> dead.all().stream().anyMatch(letter -> letter.getSequence() == 2));
        assertThat(again.texts()).containsOnly("bad");
        assertThat(again.all().get(0).getTimestamp())
                .isEqualTo(first.all().get(0).getTimestamp());
        assertThat(dead.all())
                .extracting(Message::getReplyTo)
                .containsOnly(dead.all().get(0).getReplyTo());
    }
}
