package io.stanchion.chaos.bench;

import com.google.protobuf.ByteString;
import io.stanchion.chaos.bench.load.AsyncPublisher;
import io.stanchion.chaos.bench.load.LoadClient;
import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.bench.load.LoadInbox;
import io.stanchion.chaos.bench.load.RandomPayloads;
import java.io.IOException;

/** The workloads of plain NATS. Publishers and subscribers are on different nodes, so each message crosses the mesh. */
final class PlainNatsLoad {
    private static final int PUBLISHING_NODE = 0;
    private static final int SUBSCRIBING_NODE = 2;
    private static final int BURSTS_IN_FLIGHT = 4;
    private static final String SUBJECT = "plain";
    private static final String ECHO = "echo.";

    private final LoadCluster cluster;
    private final WorkloadRun.Settings settings;
    private final OperationMeter meter;

    PlainNatsLoad(LoadCluster cluster, WorkloadRun.Settings settings, OperationMeter meter) {
        this.cluster = cluster;
        this.settings = settings;
        this.meter = meter;
    }

    void fanOut() throws IOException, InterruptedException {
        startSubscribers(settings.count());
        for (int i = 0; i < settings.count(); i++) {
            cluster.run(PUBLISHING_NODE, client -> publishBursts(client.openInbox()));
        }
        meter.measure("deliveries");
    }

    /** A request to each subscriber follows each burst. Waiting for the replies keeps the subscribers from becoming slow consumers. */
    private void publishBursts(LoadInbox inbox) throws IOException, InterruptedException {
        ByteString payload = RandomPayloads.create(0, settings.payloadBytes());
        int burst = 1 + AsyncPublisher.wideWindow(settings.payloadBytes()) / (2 * settings.count());
        for (long bursts = 1; !Thread.interrupted(); bursts++) {
            for (int i = 0; i < burst; i++) {
                inbox.publish(SUBJECT, payload);
            }
            for (int i = 0; i < settings.count(); i++) {
                inbox.send(ECHO + i, ByteString.EMPTY);
                if (bursts >= BURSTS_IN_FLIGHT) {
                    inbox.take();
                }
            }
        }
    }

    void requests() throws IOException, InterruptedException {
        startSubscribers(1);
        ByteString payload = RandomPayloads.create(0, settings.payloadBytes());
        for (int i = 0; i < settings.count(); i++) {
            cluster.run(PUBLISHING_NODE, client -> {
                LoadInbox inbox = client.openInbox();
                meter.repeat(() -> inbox.request(ECHO + 0, payload));
            });
        }
        meter.measure("requests");
    }

    private void startSubscribers(int count) throws IOException, InterruptedException {
        try (LoadClient probe = cluster.connect(PUBLISHING_NODE)) {
            for (int i = 0; i < count; i++) {
                String own = ECHO + i;
                cluster.run(SUBSCRIBING_NODE, client -> {
                    client.echo(SUBJECT, meter::count);
                    client.echo(own, () -> {});
                    client.keepOpen();
                });
                probe.openInbox().awaitResponder(own);
            }
        }
    }
}
