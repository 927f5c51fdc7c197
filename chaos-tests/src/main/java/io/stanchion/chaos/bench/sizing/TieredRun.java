package io.stanchion.chaos.bench.sizing;

import com.google.protobuf.ByteString;
import io.nats.streaming.protobuf.StartPosition;
import io.nats.streaming.protobuf.SubscriptionRequest;
import io.stanchion.chaos.bench.load.AckLedger;
import io.stanchion.chaos.bench.load.AsyncPublisher;
import io.stanchion.chaos.bench.load.ClientLoop;
import io.stanchion.chaos.bench.load.JetStreamLoadClient;
import io.stanchion.chaos.bench.load.LoadClient;
import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.bench.load.LoadInbox;
import io.stanchion.chaos.bench.load.NodeSampler;
import io.stanchion.chaos.bench.load.RandomPayloads;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeMonitor;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The steps of {@link TieredCommand} on one cluster. The first error of a client ends the run. Used by one thread. */
final class TieredRun {
    private static final String STREAM = "TIERED";
    private static final String SUBJECT = "tiered.stream";
    private static final String CHANNEL = "tiered.channel";
    private static final Duration STALL_LIMIT = Duration.ofMinutes(10);
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);
    private static final double MEGABYTE = 1e6;

    /**
     * @param messages for each protocol
     * @param warmUpMessages the first messages, which do not count for the rate of publishing
     */
    record Load(int messages, int warmUpMessages, int payloadBytes, int publishWindow) {}

    private final LoadCluster cluster;
    private final Load load;
    private final Consumer<String> onStep;
    private final int window;
    private final Map<String, Double> figures = new LinkedHashMap<>();

    /** The messages of the present step, which its client counts. */
    private final AtomicInteger done = new AtomicInteger();

    private long peakDiskBytes;

    TieredRun(LoadCluster cluster, Load load, Consumer<String> onStep) {
        this.cluster = cluster;
        this.load = load;
        this.onStep = onStep;
        this.window = AsyncPublisher.wideWindow(load.payloadBytes());
    }

    /**
     * Returns the figures by their names, in the order of measurement.
     *
     * @param localBytes the run waits until the nodes keep no more than this
     */
    Map<String, Double> run(long localBytes, Duration rest) throws IOException, InterruptedException {
        report("payloads, MB", 2.0 * load.messages() * load.payloadBytes() / MEGABYTE);
        fillChannel();
        fillStream();
        NodeMonitor first = cluster.node(0).monitor();
        LongSupplier local = () -> first.metric("stanchion_tier_local_bytes").orElse(Long.MAX_VALUE);
        report(
                "offloading after the last publish, s",
                await("offloading", () -> local.getAsLong() <= localBytes, local));
        long rested = System.nanoTime() + rest.toNanos();
        await("the rest", () -> System.nanoTime() - rested >= 0, System::nanoTime);
        report("largest data directory at rest, MB", sampleDisks() / MEGABYTE);
        // The copy for a rebuild also has what the other nodes still hold in their memtables.
        long database = NodeSampler.diskBytes(rebuild().dataDirectory().resolve("db"));
        report("database of the rebuilt node, MB", database / MEGABYTE);
        report("database for each message, B", database / 2.0 / load.messages());
        done.set(0);
        report("NATS Streaming replay, msg/s", load.messages() / time(this::replayChannel, done::get));
        done.set(0);
        report("JetStream replay, msg/s", load.messages() / time(this::replayStream, done::get));
        report("largest data directory at any time, MB", peakDiskBytes / MEGABYTE);
        return figures;
    }

    private void fillChannel() throws InterruptedException {
        AsyncPublisher publisher =
                new AsyncPublisher(cluster, List.of(new AckLedger(CHANNEL)), load.payloadBytes(), load.publishWindow());
        publisher.stopAfter(load.warmUpMessages());
        time(publisher, publisher::acknowledged);
        publisher.stopAfter(load.messages());
        report(
                "NATS Streaming publish, msg/s",
                (load.messages() - load.warmUpMessages()) / time(publisher, publisher::acknowledged));
    }

    private void fillStream() throws InterruptedException {
        time(client -> new JetStreamLoadClient(client, 1).createStream(STREAM, SUBJECT, ""), done::get);
        time(client -> publish(client, load.warmUpMessages()), done::get);
        double seconds = time(client -> publish(client, load.messages()), done::get);
        report("JetStream publish, msg/s", (load.messages() - load.warmUpMessages()) / seconds);
    }

    private void publish(LoadClient client, int lastNumber) throws IOException, InterruptedException {
        JetStreamLoadClient jetStream = new JetStreamLoadClient(client, load.publishWindow());
        while (done.get() < lastNumber) {
            jetStream.publish(SUBJECT, "", RandomPayloads.create(done.incrementAndGet(), load.payloadBytes()));
        }
        jetStream.awaitResponses();
    }

    /** Deliveries come from the leader, so the rebuilt node becomes the leader for the replays. */
    private NodeProcess rebuild() throws IOException, InterruptedException {
        ProcessCluster processes = cluster.processes();
        NodeProcess node =
                processes.followersOf(processes.awaitLeader(STALL_LIMIT)).get(0);
        node.kill();
        Directories.delete(node.dataDirectory());
        node.start();
        report(
                "rebuild of a follower, s",
                await("the rebuild", node.monitor()::isReady, () -> NodeSampler.diskBytes(node.dataDirectory())));
        cluster.awaitSetUp(
                "node " + node.id() + " to lead", () -> cluster.processes().tryTransferLeadership(node, onStep));
        processes.awaitReady(STALL_LIMIT);
        return node;
    }

    private void replayChannel(LoadClient client) throws IOException, InterruptedException {
        CountDownLatch unread = new CountDownLatch(load.messages());
        SubscriptionRequest.Builder request = LoadClient.subscriptionTo(CHANNEL)
                .setStartPosition(StartPosition.First)
                .setMaxInFlight(window);
        client.subscribe(request, message -> {
            check(message.getData());
            unread.countDown();
            return true;
        });
        while (!unread.await(1, TimeUnit.SECONDS)) {
            client.checkOpen();
        }
    }

    private void replayStream(LoadClient client) throws IOException, InterruptedException {
        JetStreamLoadClient jetStream = new JetStreamLoadClient(client, 1);
        jetStream.createPullConsumer(STREAM, "replay", SUBJECT, 2 * window);
        while (done.get() < load.messages()) {
            LoadInbox.Item message = jetStream.fetch(STREAM, "replay", window);
            check(message.payload());
            jetStream.ack(message);
        }
    }

    private void check(ByteString payload) {
        int expected = done.incrementAndGet();
        if (!RandomPayloads.isIntact(payload, load.payloadBytes())) {
            throw new ClusterException("message " + expected + " is corrupt");
        } else if (RandomPayloads.number(payload) != expected) {
            throw new ClusterException(
                    "received message " + RandomPayloads.number(payload) + " instead of " + expected);
        }
    }

    /** Runs a client of the leader to its end, and returns its seconds. */
    private double time(ClientLoop.Task task, LongSupplier progress) throws InterruptedException {
        int leader =
                cluster.indexOf(cluster.processes().awaitLeader(STALL_LIMIT).id());
        try (ClientLoop client = cluster.run(leader, task)) {
            return await("a client", client::isDone, progress);
        }
    }

    /** Waits for as long as the progress changes, and samples the disks meanwhile. Returns the seconds. */
    private double await(String what, BooleanSupplier condition, LongSupplier progress) throws InterruptedException {
        long start = System.nanoTime();
        long changedNanos = start;
        long seen = -1;
        while (!LoadCluster.await(SAMPLE_INTERVAL, condition)
                && cluster.errors().isEmpty()) {
            sampleDisks();
            long now = progress.getAsLong();
            if (now != seen) {
                seen = now;
                changedNanos = System.nanoTime();
            } else if (System.nanoTime() - changedNanos > STALL_LIMIT.toNanos()) {
                throw new ClusterException(what + " has made no progress for " + STALL_LIMIT.toMinutes() + " minutes");
            }
        }
        if (!cluster.errors().isEmpty()) {
            throw new ClusterException("errors of clients: " + cluster.errors());
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private long sampleDisks() {
        long largest = cluster.processes().nodes().stream()
                .mapToLong(node -> NodeSampler.diskBytes(node.dataDirectory()))
                .max()
                .orElseThrow();
        peakDiskBytes = Math.max(peakDiskBytes, largest);
        return largest;
    }

    private void report(String name, double value) {
        figures.put(name, value);
        onStep.accept(String.format(Locale.ROOT, "%s: %.1f", name, value));
    }
}
