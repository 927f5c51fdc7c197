package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.LOGIN;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static io.stanchion.testkit.RawMqttClient.WILL_QOS_1;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfoOptions;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checks on two followers, and what nats-server does not promise. */
@InSuite(Suite.JETSTREAM)
class MqttClusterIT extends MqttChecks {
    private TestCluster cluster;
    private TestNode node;

    @BeforeAll
    void start() throws Exception {
        String successor =
                "{user: successor, password: p, permissions: {subscribe: \"p.>\", channels: {client_ids: moved}}}\n";
        cluster = TestCluster.startWith(
                SETTINGS + ACCOUNTS.replace("{user: plain", successor + "{user: plain"), 3, List.of("account: A"));
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers =
                cluster.nodes().stream().filter(each -> each != leader).toList();
        node = followers.get(0);
        first = portOf(node);
        second = portOf(followers.get(1));
        natsPort = node.clientPort();
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    @Override
    String page(String path) {
        return node.page(path).toString();
    }

    @Test
    void shouldKeepASessionFromOtherRestrictedUsers() throws Exception {
        RawMqttClient owner = connect(first, PERSISTENT | LOGIN, "owned", "limited", "secret");
        connect(second, CLEAN | LOGIN, "owned", "other", "p");
        owner.send(0xc0).expect("PINGRESP 0");
        connect(second, CLEAN, "owned");
        owner.expectEnd();
    }

    private RawMqttClient resumeAs(String clientId, String user, String password) throws IOException {
        RawMqttClient client = open(second).connect(PERSISTENT | LOGIN, clientId, user, password);
        client.expect(SESSION_PRESENT);
        return client;
    }

    @Test
    void shouldLetNoUserLockOutOrReadTheDeviceOfAnother() throws Exception {
        connect(first, PERSISTENT | LOGIN, "taken", "other", "p").disconnect();
        subscribed(connect(first, PERSISTENT | LOGIN, "taken", "limited", "secret"), "p/taken/x", 1)
                .disconnect();
        publish(connect(first, CLEAN, ""), "p/taken/x", "x", 0);

        resumeAs("taken", "other", "p").send(0xc0).expect("PINGRESP 0");
        connect(first, CLEAN | LOGIN, "taken", "other", "p").disconnect();

        assertThat(resumeAs("taken", "limited", "secret").read().topic()).isEqualTo("p/taken/x");
    }

    @Test
    void shouldMoveASessionToTheUserToWhomItsClientIdIsAssigned() throws Exception {
        subscribed(connect(first, PERSISTENT | LOGIN, "moved-1", "limited", "secret"), "p/moved/x", 1)
                .disconnect();
        publish(connect(first, CLEAN, ""), "p/moved/x", "x", 0);

        assertThat(resumeAs("moved-1", "successor", "p").read().topic()).isEqualTo("p/moved/x");
        open(first).connect(PERSISTENT | LOGIN, "moved-1", "limited", "secret").expect(NEW_SESSION);
    }

    @Test
    void shouldLetNoUserPrepareASessionOutsideItsClientIds() throws Exception {
        subscribed(connect(first, PERSISTENT | LOGIN, "prepared", "successor", "p"), "p/prepared", 1)
                .disconnect();

        open(second).connect(PERSISTENT, "prepared").expect(NEW_SESSION);
        resumeAs("prepared", "successor", "p");
    }

    @Test
    void shouldNotTakeAMessageForARepeatOfAnotherUsersMessage() throws Exception {
        RawMqttClient former = connect(first, PERSISTENT | LOGIN, "reused", "other", "p");
        former.publish("p/open/former", "x", 2, 0, 1).expect("PUBREC 1");
        former.disconnect();
        RawMqttClient reader = subscribed(connect(first, CLEAN, ""), "reused", 1);

        resume(second, "reused").publish("reused", "new", 2, 0, 1).expect("PUBREC 1");

        reader.expect("reused=new q1");
    }

    /** Otherwise {@code nats account restore} would stop at them. */
    @Test
    void shouldListItsStreamsOnlyForOperators() throws Exception {
        connect(first, CLEAN, "");

        try (Connection nats = nats()) {
            assertThat(nats.jetStreamManagement().getStreamNames()).noneMatch(name -> name.startsWith("$MQTT"));
            assertThat(nats.jetStreamManagement().getStreams())
                    .noneMatch(info -> info.getConfiguration().getName().startsWith("$MQTT"));
        }
        assertThat(Shell.run(node, "streams").out()).contains("$MQTT_sessions");
    }

    @Test
    void shouldLetAnOperatorPurgeABacklogAndKeepItsSession() throws Exception {
        subscribed(connect(first, PERSISTENT, "purged"), "purged", 1).disconnect();
        RawMqttClient writer = connect(first, CLEAN, "");
        publish(writer, "purged", "old", 0);

        Shell purge = Shell.run(
                node, "purge-stream", "A/$MQTT_sessions", "--all", "--subject", "$MQTT.msgs.purged.>", "--yes");
        publish(writer, "purged", "new", 0);

        assertThat(purge.out()).contains("deleted 1 message");
        assertThat(resume(second, "purged").read().body()).isEqualTo("new");
    }

    /** nats-server maps a will before the login, so without the mappings of the user's account. */
    @Test
    void shouldMapAWill() throws Exception {
        RawMqttClient reader = subscribed(connect(first, CLEAN, ""), "to/will", 1);
        connect(second, CLEAN | WILL | WILL_QOS_1, "", "from/will", "x").close();
        reader.expect("to/will=x q1");
    }

    @Test
    void shouldRefuseAnAccountWithoutJetStream() throws Exception {
        open(first).connect(CLEAN | LOGIN, "", "c", "p").expect("CONNACK 3");
    }

    @Test
    void shouldDeliverAnImportedMessageWithQos0() throws Exception {
        RawMqttClient importer = subscribed(connect(first, CLEAN | LOGIN, "", "b", "p"), "exported/x", 1);
        publish(connect(first, CLEAN, ""), "exported/x", "x", 0);
        importer.expect("exported/x=x q0");
    }

    @Test
    void shouldShowNatsClientsNoDeliveriesAndStoreInTheirStreamsBeforeTheAck() throws Exception {
        try (Connection nats = nats()) {
            nats.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("S")
                            .subjects("captured")
                            .build());
            Subscription spy = nats.subscribe("$MQTT.>");
            nats.flush(TIMEOUT);
            RawMqttClient reader = subscribed(connect(first, CLEAN, ""), "captured", 1);
            publish(connect(second, CLEAN, ""), "captured", "x", 0);
            assertThat(nats.jetStreamManagement()
                            .getStreamInfo("S")
                            .getStreamState()
                            .getMsgCount())
                    .isOne();
            reader.expect("captured=x q1");
            nats.publish("$MQTT.marker", new byte[0]);
            assertThat(spy.nextMessage(TIMEOUT).getSubject()).isEqualTo("$MQTT.marker");
        }
    }

    @Test
    void shouldRepeatARetainedMessageThatWasInFlight() throws Exception {
        publish(connect(first, CLEAN, ""), "flight", "x", RETAIN);
        int id = subscribed(connect(first, PERSISTENT, "flight"), "flight", 1).expect("flight=x q1 retained");
        assertThat(resume(second, "flight").expect("flight=x q1 dup retained")).isEqualTo(id);
    }

    @ParameterizedTest
    @CsvSource({"3000,10", "40,1000000"})
    void shouldDeliverABacklogAndManyRetainedMessagesInOrder(int count, int bytes) throws Exception {
        String name = "backlog" + count;
        subscribed(connect(first, PERSISTENT, name), name + "/#", 1).disconnect();
        RawMqttClient writer = connect(first, PERSISTENT, name + "writer");
        for (int i = 1; i <= count; i++) {
            writer.publish(name + "/" + i, "x".repeat(bytes), 2, RETAIN, i);
        }
        for (int i = 1; i <= count; i++) {
            writer.expect("PUBREC " + i);
        }
        for (boolean isBacklog : List.of(true, false)) {
            RawMqttClient reader =
                    isBacklog ? resume(second, name) : subscribed(connect(first, CLEAN, ""), name + "/+", 1);
            for (int i = 1; i <= count; i++) {
                RawMqttClient.Packet message = reader.read();
                assertThat(message.topic()).isEqualTo(name + "/" + i);
                reader.send(PUBACK, message.id());
            }
            reader.disconnect();
        }
        try (Connection nats = nats()) {
            await().untilAsserted(() -> assertThat(nats.jetStreamManagement()
                            .getStreamInfo(
                                    "$MQTT_sessions", StreamInfoOptions.filterSubjects("$MQTT.msgs." + name + ".>"))
                            .getStreamState()
                            .getSubjects())
                    .isNullOrEmpty());
        }
    }
}
