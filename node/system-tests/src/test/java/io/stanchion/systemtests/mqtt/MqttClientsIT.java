package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Public MQTT clients on one node. */
@InSuite(Suite.REFERENCE)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MqttClientsIT extends MqttTestBase {
    private TestCluster cluster;
    private int port;
    private int webPort;

    @BeforeAll
    void start() throws IOException {
        cluster = TestCluster.startWith(
                SETTINGS + "websocket { listen: \"127.0.0.1:-1\", no_tls: true, handshake_timeout: 60 }\n", 1);
        port = portOf(cluster.awaitLeader());
        webPort = cluster.awaitLeader()
                .page("/varz")
                .path("websocket")
                .path("port")
                .asInt();
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void shouldServePahoForJava() throws Exception {
        for (String url : List.of("tcp://127.0.0.1:" + port, "ws://127.0.0.1:" + webPort + "/mqtt")) {
            try (MqttClient client = new MqttClient(url, "java", new MemoryPersistence())) {
                MqttConnectOptions options = new MqttConnectOptions();
                options.setCleanSession(false);
                client.setTimeToWait(TIMEOUT.toMillis());
                client.connect(options);
                List<String> received = new CopyOnWriteArrayList<>();
                client.subscribe("java/#", 2, (topic, message) -> received.add(topic + " " + message.getQos()));
                for (int qos = 0; qos <= 2; qos++) {
                    client.publish("java/" + qos, new byte[20_000], qos, false);
                }
                await().untilAsserted(() -> assertThat(received).containsExactly("java/0 0", "java/1 1", "java/2 2"));
                client.disconnect();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "websockets"})
    void shouldServePahoForPython(String transport) throws Exception {
        assertThat(ChildProcess.run(ExternalProgram.MQTT_CLIENT_PYTHON.command(
                        String.valueOf(transport.equals("tcp") ? port : webPort), transport)))
                .contains("m0 0", "m1 1", "m2 2");
    }

    @Test
    void shouldServeMosquittoWithACertificateAsItsLogin(@TempDir Path directory) throws Exception {
        Path files = Files.createDirectory(directory.resolve("device"));
        String user = CertificateAuthority.create(directory, Instant.now())
                .issue("device", files)
                .getSubjectX500Principal()
                .getName();
        String settings = """
                jetstream {}
                authorization { timeout: 60, users: [{user: "%s", allowed_connection_types: [MQTT]}] }
                mqtt { listen: "127.0.0.1:-1", tls { cert_file: '%s', key_file: '%s', ca_file: '%s', verify_and_map: true, timeout: 60 } }
                """;
        Path certificate = files.resolve(CertificateAuthority.Names.CERTIFICATE);
        Path key = files.resolve(CertificateAuthority.Names.KEY);
        Path authority = files.resolve(CertificateAuthority.Names.AUTHORITY);
        try (TestCluster secure = TestCluster.startWith(settings.formatted(user, certificate, key, authority), 1)) {
            // The certificate names no host.
            String common = "-h 127.0.0.1 -p %d -t m -q 2 --insecure --cert %s --key %s --cafile %s "
                    .formatted(portOf(secure.awaitLeader()), certificate, key, authority);
            ChildProcess.run(ExternalProgram.MOSQUITTO_SUB.command((common + "-c -i reader -E").split(" ", -1)));
            ChildProcess.run(ExternalProgram.MOSQUITTO_PUB.command((common + "-m stored").split(" ", -1)));
            assertThat(ChildProcess.run(
                            ExternalProgram.MOSQUITTO_SUB.command((common + "-c -i reader -C 1").split(" ", -1))))
                    .contains("stored");
        }
    }
}
