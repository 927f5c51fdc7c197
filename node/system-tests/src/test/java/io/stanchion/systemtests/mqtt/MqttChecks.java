package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.DUP;
import static io.stanchion.testkit.RawMqttClient.LOGIN;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.PUBREL;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static io.stanchion.testkit.RawMqttClient.WILL_QOS_1;
import static io.stanchion.testkit.RawMqttClient.WILL_RETAIN;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.testkit.RawMqttClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What MQTT clients see of Stanchion and of nats-server alike. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MqttChecks extends MqttTestBase {
    static final String ACCOUNTS = """
            authorization { timeout: 60 }
            no_auth_user: all
            accounts {
              A { jetstream: enabled, users: [
                {user: all, password: p}
                {user: limited, password: secret, permissions: {publish: "p.open.>", subscribe: {allow: ["p.>", "$MQTT.>"], deny: "p.secret"}}}
                {user: other, password: p, permissions: {publish: "p.open.>"}}
                {user: plain, password: p, allowed_connection_types: [STANDARD]}
              ], mappings: {"from.*": "to.{{wildcard(1)}}"}, exports: [{stream: "exported.>"}] }
              B { jetstream: enabled, users: [{user: b, password: p}], imports: [{stream: {account: A, subject: "exported.>"}}] }
              C { users: [{user: c, password: p}] }
            }
            """;

    /** The MQTT ports of two nodes, or twice the same. */
    int first;

    int second;

    /** The NATS port of the first node. */
    int natsPort;

    abstract String page(String path) throws IOException;

    Connection nats() throws IOException, InterruptedException {
        return NatsConnections.open("nats://all:p@127.0.0.1:" + natsPort);
    }

    @ParameterizedTest
    @CsvSource({
        "t/u,t.u",
        "/t/u,/.t.u",
        "t/u/,t.u./",
        "t//u,t./.u",
        "//t,/./.t",
        "t.u/v,t//u.v",
        "t///u,t././.u",
        "t/\u00e9,t.\u00e9"
    })
    void shouldTranslateTopicsInBothDirections(String topic, String subject) throws Exception {
        try (Connection nats = nats()) {
            Subscription plain = nats.subscribe(subject);
            nats.flush(TIMEOUT);
            RawMqttClient client = connect(first, CLEAN, "");
            publish(client, topic, "up", 0);
            assertThat(plain.nextMessage(TIMEOUT).getHeaders().getFirst("Nmqtt-Pub"))
                    .isEqualTo("1");
            subscribed(client, topic, 1);
            nats.publish(subject, "down".getBytes(UTF_8));
            client.expect(topic + "=down q0");
        }
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,2", "1,0", "1,1", "1,2", "2,0", "2,1", "2,2"})
    void shouldDeliverOnceWithTheLowerQos(int published, int granted) throws Exception {
        String topic = "qos/" + published + granted;
        RawMqttClient reader = subscribed(connect(first, CLEAN, ""), topic + "/#", granted);
        RawMqttClient writer = connect(second, CLEAN, "");
        for (int id = 1; id <= 2; id++) {
            writer.publish(topic, "m" + id, published, 0, id).flush();
            if (published == 2) {
                writer.expect("PUBREC " + id);
                writer.publish(topic, "m" + id, 2, DUP, id).expect("PUBREC " + id);
                writer.send(PUBREL, id).expect("PUBCOMP " + id);
            }
            reader.expect(topic + "=m" + id + " q" + Math.min(published, granted));
        }
    }

    @Test
    void shouldReplaceAndDeleteRetainedMessages() throws Exception {
        RawMqttClient writer = connect(second, CLEAN, "");
        publish(writer, "r/gone", "x", RETAIN);
        publish(writer, "r/kept", "old", RETAIN);
        publish(writer, "r/kept", "new", RETAIN);
        publish(writer, "r/gone", "", RETAIN);
        RawMqttClient reader = subscribed(connect(first, CLEAN, ""), "r/+", 1);
        reader.expect("r/kept=new q1 retained");
        publish(writer, "r/kept", "live", RETAIN);
        reader.expect("r/kept=live q1");
        subscribed(reader, "r/kept", 0).expect("r/kept=live q0 retained");
    }

    @Test
    void shouldRetainTheCertificatesOfSparkplug() throws Exception {
        RawMqttClient device = connect(first, CLEAN, "");
        device.publish("spBv1.0/plant/NBIRTH/edge", "metrics", 0, 0, 0);
        publish(device, "spBv1.0/plant/NDATA/edge", "values", 0);

        subscribed(connect(first, CLEAN, ""), "$sparkplug/certificates/#", 0)
                .expect("$sparkplug/certificates/spBv1.0/plant/NBIRTH/edge=metrics q0 retained");
    }

    @Test
    void shouldKeepMessagesForAnOfflineSessionUntilItIsCleaned() throws Exception {
        subscribed(connect(first, PERSISTENT, "offline"), "o", 1).disconnect();
        RawMqttClient writer = connect(first, CLEAN, "");
        publish(writer, "o", "1", 0);
        RawMqttClient reader = resume(second, "offline");
        reader.send(PUBACK, reader.expect("o=1 q1")).send(0xa2, 5, "o").expect("UNSUBACK 5");
        publish(writer, "o", "2", 0);
        subscribed(reader, "o", 1);
        publish(writer, "o", "3", 0);
        reader.expect("o=3 q1");
        reader.disconnect();
        connect(first, CLEAN, "offline");
    }

    @Test
    void shouldPublishAWillUnlessTheClientDisconnects() throws Exception {
        RawMqttClient reader = subscribed(connect(first, CLEAN, ""), "w/+", 1);
        int flags = CLEAN | WILL | WILL_QOS_1;
        connect(second, flags, "polite", "w/polite", "x").disconnect();
        connect(second, flags | WILL_RETAIN, "lost", "w/lost", "x").close();
        reader.expect("w/lost=x q1");
        subscribed(connect(first, CLEAN, ""), "w/lost", 0).expect("w/lost=x q0 retained");
        RawMqttClient silent = open(second);
        silent.send(0x10, "MQTT", 0x400 | flags, 1, "silent", "w/silent", "x").expect(NEW_SESSION);
        silent.expectEnd();
        reader.expect("w/silent=x q1");
    }

    @Test
    void shouldMapMessages() throws Exception {
        RawMqttClient reader = subscribed(connect(first, CLEAN, ""), "to/+", 1);
        publish(connect(second, CLEAN, ""), "from/a", "x", 0);
        reader.expect("to/a=x q1");
    }

    @Test
    void shouldEndTheEarlierConnectionOfAClientId() throws Exception {
        RawMqttClient earlier = connect(first, PERSISTENT, "twice");
        resume(second, "twice").send(0xc0).expect("PINGRESP 0");
        earlier.expectEnd();
    }

    @Test
    void shouldHideDollarTopicsAndOtherAccountsFromWildcards() throws Exception {
        RawMqttClient reader = subscribed(connect(first, CLEAN, ""), "+/hidden", 1);
        publish(connect(first, CLEAN | LOGIN, "", "b", "p"), "b/hidden", "x", 0);
        RawMqttClient writer = connect(first, CLEAN, "");
        publish(writer, "$x/hidden", "x", 0);
        publish(writer, "x/hidden", "x", 0);
        reader.expect("x/hidden=x q1");
    }

    @Test
    void shouldRefuseWithTheReturnCodesOfTheStandard() throws Exception {
        open(first).send(0x10, "MQTT", 0x502, 0, new byte[1], "five").expect("CONNACK 1");
        open(first).connect(PERSISTENT, "").expect("CONNACK 2");
        open(first).connect(CLEAN | LOGIN, "x", "", "p").expect("CONNACK 4");
        open(first).connect(CLEAN | LOGIN, "x", "all", "wrong").expect("CONNACK 5");
        open(first).connect(CLEAN | LOGIN, "x", "plain", "p").expect("CONNACK 5");
        connect(first, CLEAN, "").subscribe("a/#/b", 0).expect("SUBACK 1 80");
        connect(first, CLEAN, "").subscribe("a", 3).expectEnd();
        connect(first, CLEAN, "").publish("a/+", "", 0, 0, 0).expectEnd();
        connect(first, CLEAN, "").publish("a", "", 1, 0, 0).expectEnd();
        connect(first, CLEAN, "").connect(CLEAN, "").expectEnd();
    }

    // The security advisories of nats-server, by their numbers at advisories.nats.io. MqttOperationsIT has 2026-27.

    /** Advisories 2026-07 and 2026-26. */
    @Test
    void shouldApplyPermissionsToStoredAndRetainedMessagesAndToWills() throws Exception {
        RawMqttClient writer = connect(first, CLEAN, "");
        publish(writer, "p/secret", "retained", RETAIN);
        RawMqttClient limited = subscribed(connect(first, CLEAN | LOGIN, "", "limited", "secret"), "p/+", 1);
        limited.subscribe("q", 1).expect("SUBACK 1 80");
        connect(first, CLEAN | LOGIN | WILL | WILL_QOS_1, "", "p/will", "x", "limited", "secret")
                .close();
        publish(limited, "p/denied", "x", RETAIN);
        publish(limited, "$MQTT/msgs/p/forged", "x", 0);
        publish(writer, "p/secret", "stored", 0);
        publish(writer, "p/marker", "x", 0);
        limited.expect("p/marker=x q1");
    }

    /** Advisories 2026-07 and 2026-21. */
    @Test
    void shouldRefuseSubscriptionsToTheDeliveriesOfOtherSessions() throws Exception {
        RawMqttClient limited = connect(first, CLEAN | LOGIN, "", "limited", "secret");
        limited.subscribe("$MQTT/sub/#", 0).expect("SUBACK 1 80");
        limited.subscribe("$MQTT/deliver/pubrel/+", 1).expect("SUBACK 1 80");
    }

    /** Advisory 2026-26. */
    @Test
    void shouldApplyPermissionsToTheBacklogOfASession() throws Exception {
        RawMqttClient limited = connect(first, PERSISTENT | LOGIN, "replay", "limited", "secret");
        subscribed(limited, "p/+", 1).disconnect();
        RawMqttClient writer = connect(first, CLEAN, "");
        publish(writer, "p/secret", "stored", 0);
        publish(writer, "p/marker", "x", 0);

        limited = open(second).connect(PERSISTENT | LOGIN, "replay", "limited", "secret");
        limited.expect(SESSION_PRESENT);
        assertThat(limited.read().topic()).isEqualTo("p/marker");
    }

    /** Advisory 2026-22. */
    @ParameterizedTest
    @ValueSource(strings = {"a b", "a\tb", "a\r\nPUB"})
    void shouldLetNoNameInjectNatsOperations(String name) throws Exception {
        open(first).connect(CLEAN, name).expect("CONNACK 2");
        connect(first, CLEAN, "").subscribe(name, 0).expect("SUBACK 1 80");
        connect(first, CLEAN, "").publish(name, "", 0, 0, 0).expectEnd();
    }

    /** Advisory 2026-06. */
    @Test
    void shouldLetNoClientIdSelectOtherSessions() throws Exception {
        for (String clientId : List.of("*", ">", "a.b")) {
            open(first).connect(PERSISTENT, clientId).expect("CONNACK 2");
        }
    }

    /** Advisory 2026-25. */
    @Test
    void shouldBufferNoHugePacketAndAcceptNothingBeforeConnect() throws Exception {
        open(first).write(new byte[] {0x10, -1, -1, -1, 0x7f}).expectEnd();
        open(first).publish("a", "", 0, 0, 0).expectEnd();
        connect(first, CLEAN, "").write(new byte[] {0x30, -1, -1, -1, 0x7f}).expectEnd();
    }

    /** Advisory 2026-05. */
    @Test
    void shouldShowTheClientButNotItsPassword() throws Exception {
        connect(first, CLEAN | LOGIN, "shown", "limited", "secret");
        assertThat(page("/connz?auth=1&mqtt_client=shown").replace(" ", ""))
                .contains("\"num_connections\":1", "\"type\":\"mqtt\"", "\"mqtt_client\":\"shown\"")
                .doesNotContain("secret");
    }
}
