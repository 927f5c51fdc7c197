package io.stanchion.node.it;

import static io.stanchion.testkit.RawMqttClient.PERSISTENT;

import io.stanchion.testkit.RawMqttClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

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
