package io.stanchion.node.it;

import org.junit.jupiter.api.AfterEach;
import java.util.ArrayList;
import java.io.IOException;
import java.util.List;
import io.stanchion.testkit.RawMqttClient;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.PUBREC;
import static io.stanchion.testkit.RawMqttClient.PUBREL;
import static io.stanchion.testkit.RawMqttClient.PUBCOMP;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static io.stanchion.testkit.RawMqttClient.DUP;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static io.stanchion.testkit.RawMqttClient.WILL_QOS_1;
import static io.stanchion.testkit.RawMqttClient.WILL_RETAIN;
import static io.stanchion.testkit.RawMqttClient.LOGIN;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.Message;

/** Opens MQTT connections, and closes them after each test. */
abstract class MqttTestBase {
    static final String SETTINGS = "jetstream {}\nmqtt { listen: \"127.0.0.1:-1\", js_api_timeout: \"60s\" }\n";
    static final String NEW_SESSION = "CONNACK 0";
    static final String SESSION_PRESENT = "CONNACK 256";

    private final List<RawMqttClient> clients = new ArrayList<>();

    static int portOf(TestNode node) {
        return node.page("/varz").path("mqtt").path("port").asInt();
    }

    RawMqttClient open(int port) throws IOException {
        RawMqttClient client = new RawMqttClient(port);
        clients.add(client);
        return client;
    }

    RawMqttClient connect(int port, int flags, String... fields) throws IOException {
        RawMqttClient client = open(port);
        client.connect(flags, fields).expect(NEW_SESSION);
        return client;
    }

    RawMqttClient resume(int port, String clientId) throws IOException {
        RawMqttClient client = open(port);
        client.connect(PERSISTENT, clientId).expect(SESSION_PRESENT);
        return client;
    }

    static RawMqttClient subscribed(RawMqttClient client, String filter, int qos) throws IOException {
        client.subscribe(filter, qos).expect("SUBACK 1 0" + qos);
        return client;
    }

    /** With QoS 1. */
    static void publish(RawMqttClient client, String topic, String payload, int flags) throws IOException {
        client.publish(topic, payload, 1, flags, 1).expect("PUBACK 1");
    }

    @AfterEach
    void closeClients() throws IOException {
        for (RawMqttClient client : clients) {
            client.close();
        }
        clients.clear();
    }
}
