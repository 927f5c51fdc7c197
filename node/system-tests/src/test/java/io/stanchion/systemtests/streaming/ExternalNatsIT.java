package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.google.protobuf.ByteString;
import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.stanchion.proto.stan.ConnectResponse;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.PubAck;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.proto.stan.UnsubscribeRequest;
import io.stanchion.systemtests.fixture.CoreNatsServer;
import io.stanchion.systemtests.fixture.RawNatsClient.RawMessage;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** One node whose clients are at an external NATS server. */
@Execution(CONCURRENT)
class ExternalNatsIT {
    private static final int PAYLOAD_MAX = 2_000;

    private CoreNatsServer nats;
    private TestCluster single;

    @BeforeEach
    void start() throws IOException {
        nats = new CoreNatsServer(PAYLOAD_MAX);
        single = TestCluster.start(1, List.of(nats.setting()));
    }

    @AfterEach
    void stop() throws Exception {
        nats.close();
        if (single != null) {
            single.close();
        }
    }

    private StreamingConnection open(String clientId) throws IOException, InterruptedException {
        return nats.open(single.clusterId(), clientId);
    }

    private TestNode node() {
        return single.nodes().get(0);
    }

    @Test
    void shouldServeClientsOfANatsServerElsewhere() throws Exception {
        StreamingConnection session = open("me");
        Received first = new Received();
        var subscription = subscribe(
                session,
                "orders",
                first,
                options().durableName("d").deliverAllAvailable().manualAcks());
        publish(session, "orders", "1", "2", "3");
        first.awaitTexts("1", "2", "3");
        first.ackAll();
        subscription.close();
        publish(session, "orders", "4");

        Received resumed = subscribe(session, "orders", options().durableName("d"));
        resumed.awaitTexts("4");
    }

    @Test
    void shouldRedeliverWhatIsNotAcknowledged() throws Exception {
        StreamingConnection session = open("lazy");
        Received received = subscribe(session, "work", options().manualAcks().ackWait(Duration.ofSeconds(1)));
        publish(session, "work", "1");

        received.awaitCount(2);

        assertThat(received.all().get(1).isRedelivered()).isTrue();
    }

    @Test
    void shouldListenOnNoPortForClients() {
        node().awaitReady();
        assertThat(node().connections()).isZero();
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), node().clientPort()).close())
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void shouldRefuseToStartBesideAnotherServerOfTheSameCluster() throws Exception {
        assertThatThrownBy(() -> TestCluster.start(1, List.of(nats.setting())))
                .isInstanceOf(Throwable.class)
                .hasStackTraceContaining("discovered another streaming server with cluster ID \"it-cluster\"");

        publish(open("undisturbed"), "orders", "1");
    }

    @Test
    void shouldRefuseAClientIdInUseAndReplaceADeadOne() throws Exception {
        Connection through = nats.connect();
        nats.open(single.clusterId(), "mine", through);
        assertThatThrownBy(() -> open("mine")).hasMessage("stan: clientID already registered");

        through.close(); // no CloseRequest
        StreamingConnection again = open("mine");

        publish(again, "orders", "1");
    }

    @Test
    void shouldGoOnWhenNatsWasAway() throws Exception {
        StreamingConnection session = open("patient");
        Received received = subscribe(session, "orders", options());
        publish(session, "orders", "1");
        received.awaitTexts("1");

        nats.stop();
        await().until(() -> node().health().contains("not connected to NATS at " + nats.url()));
        await().until(() -> session.getNatsConnection().getStatus() != Connection.Status.CONNECTED);
        nats.start();
        single.awaitReady();

        await().until(() -> session.getNatsConnection().getStatus() == Connection.Status.CONNECTED);
        publish(session, "orders", "2");
        await().untilAsserted(() -> assertThat(received.texts()).startsWith("1").endsWith("2"));
    }

    @Test
    void shouldDeliverWhatItAcceptsAndRefuseWhatNoSubscriberCouldBeSent() throws Exception {
        StreamingConnection session = open("big");
        Received received = subscribe(session, "big", options());
        try (RawStanClient raw = new RawStanClient(nats.port(), single.clusterId())) {
            raw.connect("r");
            int accepted = 0;
            int refused = 0;
            for (int size = PAYLOAD_MAX - 100; size < PAYLOAD_MAX - 10; size++) {
                PubMsg message = PubMsg.newBuilder()
                        .setClientId("r")
                        .setGuid("g")
                        .setSubject("big")
                        .setData(ByteString.copyFrom(new byte[size]))
                        .build();
                if (message.getSerializedSize() > PAYLOAD_MAX) {
                    break;
                }
                PubAck ack = raw.publish("big", message);
                if (ack.getError().isEmpty()) {
                    accepted++;
                } else {
                    assertThat(ack.getError()).isEqualTo("nats: maximum payload exceeded");
                    refused++;
                }
            }
            assertThat(refused).isPositive();
            received.awaitCount(accepted);
        }
        publish(session, "big", "after");
        await().untilAsserted(() -> assertThat(received.texts()).endsWith("after"));
    }

    @Test
    void shouldDoWhatOneConnectionAsksInItsOrder() throws Exception {
        try (RawStanClient raw = new RawStanClient(nats.port(), single.clusterId())) {
            raw.connect("c");
            String inbox = raw.newInbox();
            BlockingQueue<RawMessage> deliveries = raw.nats().subscribe(inbox);
            SubscriptionResponse response = raw.subscribe(RawStanClient.subscription("c", "ordered", inbox)
                    .setDurableName("d")
                    .build());
            for (int i = 1; i <= 100; i++) {
                raw.publish("c", "ordered", Integer.toString(i));
            }
            for (int i = 1; i <= 100; i++) {
                MsgProto delivered = RawStanClient.take(deliveries);
                assertThat(delivered.getSequence()).isEqualTo(i);
                raw.ack(response.getAckInbox(), "ordered", i);
            }
            for (int i = 101; i <= 200; i++) {
                byte[] message = PubMsg.newBuilder()
                        .setClientId("c")
                        .setGuid("g" + i)
                        .setSubject("ordered")
                        .setData(ByteString.copyFrom(Integer.toString(i), UTF_8))
                        .build()
                        .toByteArray();
                raw.nats().publish("_STAN.pub." + single.clusterId() + ".ordered", null, message);
            }
            raw.closeSubscription(UnsubscribeRequest.newBuilder()
                    .setClientId("c")
                    .setSubject("ordered")
                    .setInbox(response.getAckInbox())
                    .build());
            assertThat(raw.closeSession("c")).isEmpty();

            assertThat(raw.connect("c")).returns("", ConnectResponse::getError);
            String again = raw.newInbox();
            BlockingQueue<RawMessage> resumed = raw.nats().subscribe(again);
            raw.subscribe(RawStanClient.subscription("c", "ordered", again)
                    .setDurableName("d")
                    .build());
            for (int i = 101; i <= 200; i++) {
                assertThat(RawStanClient.take(resumed).getSequence()).isEqualTo(i);
            }
        }
    }
}
