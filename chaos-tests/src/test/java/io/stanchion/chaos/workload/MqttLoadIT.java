package io.stanchion.chaos.workload;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many devices, and the rate of QoS 1, on three packaged nodes. */
@InSuite(Suite.RESOURCES)
class MqttLoadIT {
    private static final int DEVICES = 10_000;
    private static final int WINDOW = 100;
    private static final Duration RUN = Duration.ofSeconds(10);

    /** On two cores, the JIT compilers of three nodes work for about this long. */
    private static final Duration WARM_UP = Duration.ofSeconds(30);

    /** How far the subscriber may be behind. It is within the default of max_ack_pending. */
    private static final int LAG = 5 * WINDOW;

    /** In lockstep, the publisher also waits until the subscriber has each window. */
    private record Rates(long lagging, long lockstep) {}

    private static ProcessCluster start() throws Exception {
        ProcessCluster cluster = ProcessCluster.startFor(
                ClusterRequirements.PLAIN.andJetStreamIfPossible(), ClusterVariant.PLAIN, Map.of());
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

    @Test
    void shouldBeAsFastAsNatsServerWithFsync(@TempDir Path directory) throws Exception {
        int port = LoopbackPorts.free(6);
        Rates reference;
        try (ReferenceServer a = startReference(directory, port, 0);
                ReferenceServer b = startReference(directory, port, 1);
                ReferenceServer c = startReference(directory, port, 2)) {
            await().until(() -> (a.log() + b.log() + c.log()).contains("metadata leader"));
            reference = rate(port, port + 1);
        }
        try (ProcessCluster cluster = start()) {
            List<Integer> ports = portsOf(cluster);
            Rates own = rate(ports.get(0), ports.get(1));
            System.out.printf("MQTT, msg/s with QoS 1: %s, nats-server %s%n", own, reference);
            assertThat(own.lagging).isGreaterThanOrEqualTo(reference.lagging);
        }
    }

    private static ReferenceServer startReference(Path directory, int port, int index) throws Exception {
        return ReferenceServer.start(ReferenceServer.Version.LATEST, "n" + index, """
                jetstream { store_dir: '%s', sync_interval: always }
                mqtt { listen: "127.0.0.1:%d", stream_replicas: 3 }
                cluster { name: c, listen: "127.0.0.1:%d", routes: ["nats://127.0.0.1:%d", "nats://127.0.0.1:%d", "nats://127.0.0.1:%d"] }
                """.formatted(
                        directory.resolve("n" + index), port + index, port + 3 + index, port + 3, port + 4, port + 5));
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

    /** Messages a second that are acknowledged to a publisher and delivered to a persistent session. */
    private static Rates rate(int writerPort, int readerPort) throws IOException {
        try (RawMqttClient reader = connect(readerPort, PERSISTENT, "reader");
                RawMqttClient writer = connect(writerPort, CLEAN, "writer")) {
            reader.subscribe("rate", 1).expect("SUBACK 1 01");
            run(writer, reader, WARM_UP, LAG);
            return new Rates(run(writer, reader, RUN, LAG), run(writer, reader, RUN, 0));
        }
    }

    private static long run(RawMqttClient writer, RawMqttClient reader, Duration time, int lag) throws IOException {
        String payload = "x".repeat(128);
        long start = System.nanoTime();
        long count = 0;
        for (; System.nanoTime() - start < time.toNanos(); count += WINDOW) {
            for (int id = 1; id <= WINDOW; id++) {
                writer.publish("rate", payload, 1, 0, id);
            }
            for (int id = 1; id <= WINDOW; id++) {
                writer.expect("PUBACK " + id);
                if (count >= lag) {
                    reader.send(PUBACK, reader.read().id());
                }
            }
        }
        for (int i = 0; i < Math.min(count, lag); i++) {
            reader.send(PUBACK, reader.read().id());
        }
        return count * 1_000_000_000 / (System.nanoTime() - start);
    }
}
