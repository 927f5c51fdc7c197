package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.LOGIN;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages that other accounts and NATS clients store for sessions, on two followers and on nats-server. */
@InSuite(Suite.REFERENCE)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MqttCopiesIT extends MqttTestBase {
    private static final String ACCOUNTS = """
            accounts {
              A { jetstream: enabled, exports: [{ stream: ">" }]
                  imports: [{ service: { account: B, subject: "mapped.>" } }, { service: { account: B, subject: "service.>" } }
                    { service: { account: B, subject: "$MQTT.msgs.service.>" } }, { service: { account: B, subject: mixed } }]
                  users: [{ user: a, password: p }
                    { user: denied, password: p, permissions: { publish: { deny: own.secret }, subscribe: { deny: own.secret } } }
                    { user: wide, password: p, permissions: { publish: "*.*.own.*", subscribe: "*.*.own.*" } }] }
              B { jetstream: enabled, users: [{ user: b, password: p }], mappings { "mapped.>": "target.>" }
                  exports: [{ service: "mapped.>" }, { service: "service.>" }, { service: mixed }, { service: "$MQTT.msgs.service.>" }]
                  imports: [{ stream: { account: A, subject: "both.>" } }, { stream: { account: A, subject: "$MQTT.msgs.both.>" } }
                    { stream: { account: A, subject: "$MQTT.msgs.copy.>" }, to: "$MQTT.msgs.renamed.>" }
                    { stream: { account: A, subject: "$MQTT.rmsgs.>" } }, { stream: { account: A, subject: "$MQTT.msgs.mixed" } }] }
              C { jetstream: enabled, users: [{ user: c, password: p }], imports: [{ stream: { account: A, subject: ">" } }] }
            }
            """;
    private static final Headers QOS_1 = new Headers().add("Nmqtt-Pub", "1");
    private static final byte[] X = {'x'};

    private final int referencePort = LinkedCluster.freePorts(1).get(0);
    private ReferenceServer reference;
    private TestCluster cluster;
    private TestNode first;
    private TestNode second;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        reference = ReferenceServer.start(
                Version.LATEST,
                "old",
                ACCOUNTS
                        + "jetstream { store_dir: '%s' }\nmqtt { %s }\n"
                                .formatted(directory, LinkKind.listen(referencePort)));
        cluster = TestCluster.startWith(SETTINGS + TestCluster.LONG_LOGIN_TIMEOUT + ACCOUNTS, 3);
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers =
                cluster.nodes().stream().filter(each -> each != leader).toList();
        first = followers.get(0);
        second = followers.get(1);
    }

    @AfterAll
    void stop() throws Exception {
        reference.close();
        cluster.close();
    }

    private RawMqttClient login(int port, String user) throws IOException {
        return connect(port, CLEAN | LOGIN, "", user, "p");
    }

    private Connection nats(TestNode node, String user) throws Exception {
        return Nats.connect("nats://" + user + ":p@127.0.0.1:" + node.clientPort());
    }

    @ParameterizedTest
    @CsvSource({"mapped/x, target/x", "service/x, service/x", "both/x, both/x", "mixed, mixed", "copy/x, renamed/x"})
    void shouldKeepAnImportedMessageForAnOfflineSessionAndDeliverItOnce(String published, String received)
            throws Exception {
        checkImport(referencePort, referencePort, "b", published, received);
        checkImport(portOf(first), portOf(second), "b", published, received);
    }

    @Test
    void shouldKeepTheQosThroughAnImportOfAllSubjects() throws Exception {
        checkImport(portOf(first), portOf(second), "c", "all", "all");
    }

    private void checkImport(int from, int to, String user, String published, String received) throws IOException {
        String clientId = received.replace('/', '-');
        subscribed(connect(to, LOGIN, clientId, user, "p"), received, 1).disconnect();
        List<RawMqttClient> online =
                List.of(subscribed(login(to, user), received, 1), subscribed(login(from, user), received, 1));
        RawMqttClient writer = login(from, "a");
        for (int i = 0; i < 3; i++) {
            publish(writer, published, "" + i, 0);
            for (RawMqttClient reader : online) {
                reader.expect(received + "=" + i + " q1");
            }
        }
        RawMqttClient offline = open(to).connect(LOGIN, clientId, user, "p");
        offline.expect(SESSION_PRESENT);
        for (int i = 0; i < 3; i++) {
            offline.expect(received + "=" + i + " q1");
        }
    }

    @Test
    void shouldRetainAnImportedMessage() throws Exception {
        RawMqttClient reader = login(portOf(second), "b");
        publish(login(portOf(first), "a"), "kept", "x", RETAIN);

        subscribed(reader, "kept", 1).expect("kept=x q1 retained");
    }

    @Test
    void shouldLetANatsClientWriteAndReadOnlyTheCopiesOfItsOwnSubjects() throws Exception {
        RawMqttClient device = subscribed(login(portOf(first), "a"), "own/+", 1);
        try (Connection denied = nats(first, "denied");
                Connection wide = nats(first, "wide")) {
            Subscription copies = denied.subscribe("$MQTT.msgs.own.*");
            Subscription refused = wide.subscribe("$MQTT.msgs.own.*");
            for (Connection client : List.of(denied, wide)) {
                client.publish("$MQTT.msgs.own.secret", QOS_1, X);
                client.flush(TIMEOUT);
            }
            denied.jetStream().publish("$MQTT.msgs.own.open", QOS_1, X);
            device.expect("own/open=x q1");
            RawMqttClient writer = login(portOf(first), "a");
            publish(writer, "own/secret", "x", 0);
            publish(writer, "own/marker", "x", 0);

            assertThat(copies.nextMessage(TIMEOUT).getSubject()).endsWith("open");
            assertThat(copies.nextMessage(TIMEOUT).getSubject()).endsWith("marker");
            wide.flush(TIMEOUT);
            assertThat(refused.getPendingMessageCount()).isZero();
            assertThatThrownBy(() -> denied.jetStream().publish("$MQTT.msgs.own.open", X))
                    .hasMessageContaining("Nmqtt-Pub");
        }
    }

    @Test
    void shouldDropOnlyTheRepeatOfAQos2MessageFromAStream() throws Exception {
        try (Connection worker = nats(first, "a");
                Socket raw = new Socket(InetAddress.getLoopbackAddress(), first.clientPort())) {
            worker.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("S")
                            .subjects("s.*")
                            .build());
            login(portOf(first), "a").publish("s/a", "x", 2, 0, 1).expect("PUBREC 1");
            Headers headers = worker.jetStreamManagement().getMessage("S", 1).getHeaders();
            assertThat(worker.jetStream().publish("s.derived", headers, X).getSeqno())
                    .isEqualTo(2);

            String block = "NATS/1.0\r\nNmqtt-Pub:2\r\nNmqtt-Id:" + headers.getFirst("Nmqtt-Id") + "\r\n\r\n";
            String publish = "HPUB s.%s " + block.length() + " " + (block.length() + 1) + "\r\n" + block + "%s\r\n";
            raw.getOutputStream()
                    .write(("CONNECT {\"user\":\"a\",\"pass\":\"p\",\"headers\":true}\r\n" + publish.formatted("a", "x")
                                    + publish.formatted("a", "y") + publish.formatted("b", "x"))
                            .getBytes(StandardCharsets.UTF_8));

            long last = await().ignoreExceptions()
                    .until(
                            () -> worker.jetStreamManagement()
                                    .getLastMessage("S", "s.b")
                                    .getSeq(),
                            sequence -> sequence > 0);
            assertThat(last).isEqualTo(4);
            assertThat(worker.jetStreamManagement().getMessage("S", 3).getData())
                    .containsExactly('y');
        }
    }
}
