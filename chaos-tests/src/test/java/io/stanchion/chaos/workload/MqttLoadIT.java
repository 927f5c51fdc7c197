package io.stanchion.chaos.workload;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Many devices fit into the heap of one packaged node. */
@InSuite(Suite.RESOURCES)
class MqttLoadIT {
    private static final int DEVICES = 10_000;
    private static final int WINDOW = 100;

    private static ProcessCluster start() throws Exception {
        ProcessCluster cluster = ProcessCluster.startFor(
                ClusterRequirements.PLAIN.andJetStreamIfPossible(),
                ClusterVariant.PLAIN,
                Map.of("STANCHION_HEAP", "2g"));
        cluster.awaitReady(TIMEOUT);
        return cluster;
    }

    private static List<Integer> portsOf(ProcessCluster cluster) {
        return cluster.nodes().stream()
                .map(node -> await().until(node.monitor()::mqttPort, port -> port > 0))
                .toList();
    }

    @Test
    void shouldHoldTenThousandDevicesOnOneNodeAndResumeThemOnAnother() throws Exception {
        List<RawMqttClient> devices = new ArrayList<>();
        try (ProcessCluster cluster = start()) {
            List<Integer> ports = portsOf(cluster);
            connectAll(ports.get(0), devices, "CONNACK 0");
            cluster.nodes().get(0).kill();
            closeAll(devices);
            try (RawMqttClient writer = connect(ports.get(2), CLEAN, "writer")) {
                for (int i = 0; i < DEVICES; i++) {
                    writer.publish("device/" + i, "x", 1, 0, 1);
                }
                for (int i = 0; i < DEVICES; i++) {
                    writer.expect("PUBACK 1");
                }
            }
            connectAll(ports.get(1), devices, "CONNACK 256");
            for (int i = 0; i < DEVICES; i++) {
                devices.get(i).expect("device/" + i + "=x q1");
            }
        } finally {
            closeAll(devices);
        }
    }

    private static void connectAll(int port, List<RawMqttClient> devices, String connAck) throws IOException {
        long start = System.nanoTime();
        boolean isNew = connAck.equals("CONNACK 0");
        while (devices.size() < DEVICES) {
            int first = devices.size();
            for (int i = first; i < first + WINDOW; i++) {
                RawMqttClient device =
                        new RawMqttClient(port).connect(PERSISTENT | WILL, "device" + i, "gone/" + i, "x");
                devices.add(device);
                (isNew ? device.subscribe("device/" + i, 1) : device).flush();
            }
            for (RawMqttClient device : devices.subList(first, devices.size())) {
                device.expect(connAck);
                if (isNew) {
                    device.expect("SUBACK 1 01");
                }
            }
        }
        System.out.printf("MQTT: %d devices connected in %s%n", DEVICES, Duration.ofNanos(System.nanoTime() - start));
    }

    private static void closeAll(List<RawMqttClient> clients) throws IOException {
        for (RawMqttClient client : clients) {
            client.close();
        }
        clients.clear();
    }

    /** Tries until the cluster has a leader. */
    private static RawMqttClient connect(int port, int flags, String clientId) {
        return await().ignoreExceptions()
                .until(
                        () -> {
                            RawMqttClient client = new RawMqttClient(port);
                            if ((client.connect(flags, clientId).read().id() & 0xff) != 0) {
                                client.close();
                                throw new IOException("refused");
                            }
                            return client;
                        },
                        client -> true);
    }
}
