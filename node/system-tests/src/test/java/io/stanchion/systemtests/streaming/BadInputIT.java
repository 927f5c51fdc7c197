package io.stanchion.systemtests.streaming;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.streaming.StreamingConnection;
import io.stanchion.proto.stan.CloseResponse;
import io.stanchion.proto.stan.ConnectResponse;
import io.stanchion.proto.stan.PubAck;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.ConnectedTo;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.RawStanClient;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever an unauthenticated client sends, the node answers as the NATS client protocol requires, and keeps serving other clients. */
@InSuite(Suite.STREAMING)
class BadInputIT extends ClusterTestBase {
    private static final byte[] GARBAGE = "dummy".getBytes(US_ASCII);

    @AfterEach
    void nodesStillServe() throws Exception {
        for (TestNode node : cluster().nodes()) {
            node.awaitReady();
            StreamingConnection session = clients().open("witness-" + node.id(), node);
            Received received = subscribe(session, "witness-" + node.id(), options());
            publish(session, "witness-" + node.id(), "alive");
            received.awaitTexts("alive");
            session.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldAnswerGarbageOnEachStreamingSubject(ConnectedTo connectedTo) throws Exception {
        try (RawStanClient stan = new RawStanClient(
                connectedTo.of(cluster()).clientPort(), cluster().clusterId())) {
            assertThat(ConnectResponse.parseFrom(stan.request(stan.discoverSubject(), GARBAGE))
                            .getError())
                    .isEqualTo("stan: invalid connection request");
            assertThat(PubAck.parseFrom(stan.request("_STAN.pub.it-cluster.foo", GARBAGE))
                            .getError())
                    .isEqualTo("stan: invalid publish request");
            assertThat(SubscriptionResponse.parseFrom(stan.request("_STAN.sub.it-cluster", GARBAGE))
                            .getError())
                    .isEqualTo("stan: invalid subscription request");
            assertThat(SubscriptionResponse.parseFrom(stan.request("_STAN.unsub.it-cluster", GARBAGE))
                            .getError())
                    .isEqualTo("stan: invalid unsubscribe request");
            assertThat(SubscriptionResponse.parseFrom(stan.request("_STAN.subclose.it-cluster", GARBAGE))
                            .getError())
                    .isEqualTo("stan: invalid unsubscribe request");
            assertThat(CloseResponse.parseFrom(stan.request("_STAN.close.it-cluster", GARBAGE))
                            .getError())
                    .isEqualTo("stan: invalid close request");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldIgnoreGarbageOnAckInboxesAndPings(ConnectedTo connectedTo) throws Exception {
        try (RawStanClient stan = new RawStanClient(
                connectedTo.of(cluster()).clientPort(), cluster().clusterId())) {
            String name = "garbage-" + connectedTo;
            stan.connect(name);
            String ackInbox = stan.subscribe(RawStanClient.subscription(name, "foo", stan.newInbox())
                            .build())
                    .getAckInbox();
            stan.nats().publish(ackInbox, null, GARBAGE);
            stan.nats().publish(ackInbox, null, new byte[0]);
            stan.ack(ackInbox, "foo", -1);
            stan.ack(ackInbox, "no-such-channel", 1);
            stan.nats().publish(stan.discoverSubject() + ".pings", stan.newInbox(), GARBAGE);
            assertThat(stan.ping("conn-" + name)).isEmpty();
        }
    }

    @SeededTest
    void shouldSurviveRandomRequests(long seed) throws Exception {
        for (ConnectedTo connectedTo : ConnectedTo.values()) {
            sendRandomRequests(connectedTo, new Random(seed));
        }
    }

    private void sendRandomRequests(ConnectedTo connectedTo, Random random) throws IOException {
        String[] subjects = {
            "_STAN.discover.it-cluster",
            "_STAN.discover.it-cluster.pings",
            "_STAN.pub.it-cluster.foo",
            "_STAN.pub.it-cluster.a.b.c",
            "_STAN.sub.it-cluster",
            "_STAN.unsub.it-cluster",
            "_STAN.subclose.it-cluster",
            "_STAN.close.it-cluster",
            "_STAN.unheard.of",
            "_INBOX.stan-ack-it-cluster.0123456789012345678901"
        };
        try (RawNatsClient nats =
                RawNatsClient.connect(connectedTo.of(cluster()).clientPort())) {
            for (int i = 0; i < 20_000; i++) {
                byte[] payload = new byte[random.nextInt(200)];
                random.nextBytes(payload);
                nats.publish(
                        subjects[random.nextInt(subjects.length)], random.nextBoolean() ? "_INBOX.x" : null, payload);
            }
            nats.roundTrip();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    FOO                       | -ERR 'Unknown Protocol Operation'
                    PUB a 9999999             | -ERR 'Maximum Payload Violation'
                    PUB a 999999999           | -ERR 'Maximum Payload Violation'
                    """)
    void shouldSayWhyItClosesTheConnection(String line, String answer) throws Exception {
        try (RawNatsClient nats = RawNatsClient.connect(cluster().awaitLeader().clientPort())) {
            nats.send(line);
            assertThat(nats.nextLine()).isEqualTo(answer);
            assertThat(nats.awaitClosedByServer(TIMEOUT)).isTrue();
        }
    }

    @Test
    void shouldCloseTheConnectionWhenALineNeverEnds() throws Exception {
        try (RawNatsClient nats = RawNatsClient.connect(cluster().awaitLeader().clientPort())) {
            nats.sendRaw(("PUB " + "a".repeat(8192)).getBytes(US_ASCII));
            assertThat(nats.nextLine()).isEqualTo("-ERR 'maximum control line exceeded'");
            assertThat(nats.awaitClosedByServer(TIMEOUT)).isTrue();
        }
    }

    @Test
    void shouldCloseTheConnectionWhenTheSizesMakeNoSense() throws Exception {
        for (String line : List.of(
                "PUB a -1",
                "PUB a 99999999999999999999",
                "PUB a 1x",
                "PUB",
                "HPUB a 10 5",
                "HPUB a -1 5",
                "SUB",
                "CONNECT {",
                "CONNECT 5")) {
            try (RawNatsClient nats =
                    RawNatsClient.connect(cluster().awaitLeader().clientPort())) {
                nats.send(line);
                assertThat(nats.awaitClosedByServer(TIMEOUT)).as(line).isTrue();
            }
        }
    }

    @SeededTest
    void shouldSurviveRandomBytes(long seed) throws Exception {
        Random random = new Random(seed);
        String[] starts = {
            "", "PUB a ", "HPUB a 5 ", "SUB ", "CONNECT {\"", "PING\r\n", "UNSUB ", "MSG ", "PUB a 5\r\nhel"
        };
        for (int i = 0; i < 500; i++) {
            byte[] noise = new byte[random.nextInt(3000)];
            random.nextBytes(noise);
            try (Socket socket = open()) {
                socket.getOutputStream().write(starts[random.nextInt(starts.length)].getBytes(US_ASCII));
                socket.getOutputStream().write(noise);
            } catch (SocketException e) {
                // closed by the node in the middle of the noise, which is its good right
            }
        }
    }

    private Socket open() throws IOException {
        Socket socket = new Socket();
        int port = cluster().nodes().get(0).clientPort();
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
        return socket;
    }
}
