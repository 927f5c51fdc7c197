package io.stanchion.chaos.bench;

import io.nats.streaming.protobuf.MsgProto;
import io.nats.streaming.protobuf.StartPosition;
import io.nats.streaming.protobuf.SubscriptionRequest;
import io.stanchion.chaos.bench.load.AckLedger;
import io.stanchion.chaos.bench.load.AsyncPublisher;
import io.stanchion.chaos.bench.load.Bystander;
import io.stanchion.chaos.bench.load.ClientLoop;
import io.stanchion.chaos.bench.load.LiveSubscriber;
import io.stanchion.chaos.bench.load.LoadClient;
import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.bench.load.NodeUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;

/** Runs one {@link Workload} beside a {@link Bystander}, and prints the results. Clients are spread over the nodes. */
final class WorkloadRun {
    private static final int LARGE_WINDOW = 64;
    private static final int QUEUE_MESSAGES = 300_000;
    private static final int QUEUE_BYTES_MAX = 256 << 20;
    private static final int LATENCY_RATE = 500;

    /** @param count channels, clients or messages, depending on the workload */
    record Settings(int count, int payloadBytes, Duration warmUp, Duration time) {}

    private final LoadCluster cluster;
    private final Settings settings;
    private final BenchTable out;
    private final Bystander bystander = new Bystander();
    private final List<AsyncPublisher> publishers = new ArrayList<>();
    private final List<ClientLoop> publishing = new ArrayList<>();

    WorkloadRun(LoadCluster cluster, Settings settings, BenchTable out) {
        this.cluster = cluster;
        this.settings = settings;
        this.out = out;
    }

    void run(Workload workload) throws IOException, InterruptedException {
        cluster.run(1, bystander);
        cluster.awaitSetUp("the bystander to connect", bystander::hasMadeTrip);
        bystander.takeLongestMillis(); // its first trip loads classes
        OperationMeter meter = new OperationMeter(cluster, settings, bystander, out);
        PlainNatsLoad plain = new PlainNatsLoad(cluster, settings, meter);
        JetStreamLoad jetStream = new JetStreamLoad(cluster, settings, meter, workload.toString());
        switch (workload) {
            case FILL -> fill();
            case LARGE -> publishWithWindow(LARGE_WINDOW);
            case SYNC -> publishWithWindow(1);
            case QUEUE -> queueGroup();
            case HOLES -> scatteredAcks();
            case BURST -> burst();
            case OVERLOAD -> overload();
            case CORE -> plain.fanOut();
            case REQ -> plain.requests();
            case MQTT -> new MqttLoad(cluster, settings, meter).publishToSessions();
            case JOBS -> jetStream.workQueue();
            case SUB1 -> jetStream.pushOneAtATime();
            case PULL -> jetStream.sharedPull();
            case KEYS -> jetStream.orderPerKey(out);
            case KVPUT -> jetStream.putKeys();
            case KVGET -> jetStream.getKeys();
            case E2E -> jetStream.publishToDelivery();
            case SUBJECTS -> jetStream.manySubjects();
            case CONSUMERS -> jetStream.manyConsumers(out);
        }
        out.row("longest pause of another client", BenchTable.millis(bystander.takeLongestMillis()));
        out.row("errors", cluster.errors().isEmpty() ? "0" : cluster.errors().toString());
        double payloadBytes = (double) acknowledged() * settings.payloadBytes();
        for (NodeUsage node : cluster.sample()) {
            String written = payloadBytes == 0
                    ? ""
                    : String.format(
                            Locale.ROOT, ", %.1f bytes written per payload byte", node.writtenBytes() / payloadBytes);
            out.row(
                    "node " + node.id() + " (" + node.state() + ")",
                    String.format(
                            Locale.ROOT,
                            "%d MiB resident, longest GC %.0f ms%s",
                            node.residentBytes() >> 20,
                            node.longestGcMillis(),
                            written));
        }
        cluster.closeClients();
    }

    private void fill() throws InterruptedException {
        start(newPublisher(AckLedger.of("fill", settings.count()), wideWindow()));
        LoadCluster.pass(settings.warmUp());
        printAckRate();
    }

    private void publishWithWindow(int window) throws InterruptedException {
        startPublishers(window);
        LoadCluster.pass(settings.warmUp());
        printAckRate();
    }

    private void queueGroup() throws InterruptedException {
        int messages = Math.min(QUEUE_MESSAGES, QUEUE_BYTES_MAX / settings.payloadBytes());
        String channel = store(messages);
        LongAdder delivered = new LongAdder();
        for (int member = 0; member < settings.count(); member++) {
            subscribe(member, durable(channel).setQGroup("workers").setMaxInFlight(1), message -> {
                delivered.increment();
                return true;
            });
        }
        printRate("delivered", delivered::sum, () -> delivered.sum() >= messages);
    }

    private void scatteredAcks() throws InterruptedException {
        String channel = store(settings.count());
        LongAdder delivered = new LongAdder();
        subscribe(0, durable(channel).setMaxInFlight(settings.count()).setAckWaitInSecs(3600), message -> {
            delivered.increment();
            return message.getSequence() % 2 == 0;
        });
        LoadCluster.pass(settings.time());
        out.row("delivered", delivered.sum() + " of " + settings.count());
    }

    private void burst() throws InterruptedException {
        List<AckLedger> channel = AckLedger.of("latency", 1);
        LiveSubscriber subscriber = new LiveSubscriber(channel);
        cluster.run(2, subscriber);
        cluster.awaitSetUp("the subscription", subscriber::isSubscribed);
        AsyncPublisher paced = newPublisher(channel, wideWindow());
        paced.setRate(LATENCY_RATE);
        cluster.run(0, paced);
        LoadCluster.pass(settings.warmUp());
        printLatency("publish to delivery, before the burst", subscriber);

        List<AsyncPublisher> burst = startPublishers(wideWindow());
        printAckRate();
        burst.forEach(publisher -> publisher.stopAfter(0));
        awaitPublishers();
        printLatency("publish to delivery, after the burst", subscriber);
    }

    private void overload() throws InterruptedException {
        startPublishers(1);
        LoadCluster.pass(settings.warmUp());
        Histogram micros = new Histogram(2);
        int failures = 0;
        long before = acknowledged();
        long start = System.nanoTime();
        for (int node = 0; System.nanoTime() - start < settings.time().toNanos(); node++) {
            long attempt = System.nanoTime();
            try (LoadClient client = cluster.connect(node)) {
                client.subscribe(LoadClient.subscriptionTo("idle"), message -> true);
                micros.recordValue((System.nanoTime() - attempt) / 1000);
            } catch (IOException e) {
                cluster.countError(e);
                failures++;
            }
            LoadCluster.pass(Duration.ofMillis(250));
        }
        out.row("acknowledged", BenchTable.perSecond((acknowledged() - before) / secondsSince(start)));
        out.row("connect and subscribe", BenchTable.percentiles(micros, "clients") + ", " + failures + " failed");
    }

    /** Returns the channel. The pauses of the bystander during this preparation are not reported. */
    private String store(int messages) throws InterruptedException {
        List<AckLedger> channel = AckLedger.of("stored", 1);
        AsyncPublisher publisher = newPublisher(channel, wideWindow());
        publisher.stopAfter(messages);
        start(publisher);
        awaitPublishers();
        bystander.takeLongestMillis();
        return channel.get(0).channel();
    }

    private List<AsyncPublisher> startPublishers(int window) {
        List<AsyncPublisher> started = AckLedger.of("load", settings.count()).stream()
                .map(channel -> newPublisher(List.of(channel), window))
                .toList();
        started.forEach(this::start);
        return started;
    }

    private AsyncPublisher newPublisher(List<AckLedger> channels, int window) {
        AsyncPublisher publisher = new AsyncPublisher(cluster, channels, settings.payloadBytes(), window);
        publishers.add(publisher);
        return publisher;
    }

    private void start(AsyncPublisher publisher) {
        publishing.add(cluster.run(publishing.size(), publisher));
    }

    private void awaitPublishers() throws InterruptedException {
        cluster.awaitSetUp("the publishers to finish", () -> publishing.stream().allMatch(ClientLoop::isDone));
    }

    private static SubscriptionRequest.Builder durable(String channel) {
        return LoadClient.subscriptionTo(channel).setDurableName("bench").setStartPosition(StartPosition.First);
    }

    private void subscribe(int node, SubscriptionRequest.Builder request, Predicate<MsgProto> handler) {
        cluster.run(node, client -> {
            client.subscribe(request, handler);
            client.keepOpen();
        });
    }

    private void printAckRate() throws InterruptedException {
        printRate("acknowledged", this::acknowledged, () -> false);
    }

    private void printRate(String what, LongSupplier counter, BooleanSupplier isDone) throws InterruptedException {
        long before = counter.getAsLong();
        long start = System.nanoTime();
        LoadCluster.await(settings.time(), isDone);
        out.row(what, BenchTable.perSecond((counter.getAsLong() - before) / secondsSince(start)));
    }

    private void printLatency(String what, LiveSubscriber subscriber) throws InterruptedException {
        subscriber.takeDeliveryMicros();
        LoadCluster.pass(settings.time());
        out.row(what, BenchTable.percentiles(subscriber.takeDeliveryMicros(), "messages"));
    }

    private long acknowledged() {
        return publishers.stream().mapToLong(AsyncPublisher::acknowledged).sum();
    }

    private int wideWindow() {
        return AsyncPublisher.wideWindow(settings.payloadBytes());
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
