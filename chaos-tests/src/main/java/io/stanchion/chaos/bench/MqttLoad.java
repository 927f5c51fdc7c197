package io.stanchion.chaos.bench;

import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.testkit.RawMqttClient;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** The workload of MQTT: pairs of a publisher and a persistent session on another node, with QoS 1. */
final class MqttLoad {
    private static final int PUBLISHING_NODE = 0;
    private static final int SUBSCRIBING_NODE = 2;
    private static final int QOS_1 = 1 << 1;
    private static final int WINDOW_MAX = 100;
    private static final int WINDOW_BYTES = 256 << 10;

    /** How far the subscriber is behind. It is within the default of max_ack_pending. */
    private static final int LAG_WINDOWS = 5;

    private final LoadCluster cluster;
    private final WorkloadRun.Settings settings;
    private final OperationMeter meter;

    MqttLoad(LoadCluster cluster, WorkloadRun.Settings settings, OperationMeter meter) {
        this.cluster = cluster;
        this.settings = settings;
        this.meter = meter;
    }

    void publishToSessions() throws InterruptedException {
        for (int i = 0; i < settings.count(); i++) {
            cluster.run(PUBLISHING_NODE, unused -> runPair(UUID.randomUUID().toString()));
        }
        meter.measure("deliveries");
    }

    private void runPair(String topic) throws IOException {
        try (RawMqttClient reader = open(SUBSCRIBING_NODE);
                RawMqttClient writer = open(PUBLISHING_NODE)) {
            expect(reader.connect(RawMqttClient.PERSISTENT, "reader-" + topic), "CONNACK 0");
            expect(reader.subscribe(topic, 1), "SUBACK 1 01");
            expect(writer.connect(RawMqttClient.CLEAN, "writer-" + topic), "CONNACK 0");
            int window = Math.min(WINDOW_MAX, 1 + WINDOW_BYTES / settings.payloadBytes());
            byte[] payload = new byte[settings.payloadBytes()];
            for (long windows = 0; !Thread.interrupted(); windows++) {
                for (int id = 1; id <= window; id++) {
                    ThreadLocalRandom.current().nextBytes(payload);
                    writer.send(RawMqttClient.PUBLISH | QOS_1, topic, id, payload);
                }
                for (int id = 1; id <= window; id++) {
                    expect(writer, "PUBACK " + id);
                    if (windows >= LAG_WINDOWS) {
                        reader.send(RawMqttClient.PUBACK, reader.read().id());
                        meter.count();
                    }
                }
                reader.flush();
            }
        }
    }

    private RawMqttClient open(int node) throws IOException {
        return new RawMqttClient(cluster.node(node).monitor().mqttPort());
    }

    /** Unlike an assertion, the exception is counted as an error of the workload. */
    private static void expect(RawMqttClient client, String expected) throws IOException {
        String packet = client.read().toString();
        if (!packet.equals(expected)) {
            throw new IOException("MQTT: expected " + expected + ", but got " + packet);
        }
    }
}
