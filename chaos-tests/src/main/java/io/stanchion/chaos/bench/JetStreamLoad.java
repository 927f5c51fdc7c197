package io.stanchion.chaos.bench;

import com.google.protobuf.ByteString;
import io.stanchion.chaos.bench.load.AsyncPublisher;
import io.stanchion.chaos.bench.load.ClientLoop;
import io.stanchion.chaos.bench.load.JetStreamLoadClient;
import io.stanchion.chaos.bench.load.LoadClient;
import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.bench.load.LoadInbox;
import io.stanchion.chaos.bench.load.RandomPayloads;
import io.stanchion.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** The workloads of JetStream. Clients are spread over the nodes, beginning with a follower. */
final class JetStreamLoad {
    private static final int STORED_BYTES_MAX = 256 << 20;
    private static final int BACKLOG_PER_SECOND = 25_000;
    private static final int BACKLOG_SUBJECTS = 100;
    private static final int KEYS_MAX = 10_000;
    private static final int ORDER_KEYS = 1_000;
    private static final Duration WORK = Duration.ofMillis(10);

    /** A worker asks for its next message before it begins with the present one. */
    private static final int WORKER_BATCH = 4;

    private static final int PULL_BATCH = 500;
    private static final int ACK_PENDING_MAX = 4000;
    private static final int CONSUMERS_PER_STREAM = 10;
    private static final int SET_UP_WINDOW = 128;
    private static final String WORKERS = "workers";

    /** The stream of a Key-Value bucket, as the client libraries create it. */
    private static final String BUCKET = ",\"max_msgs_per_subject\":1,\"discard\":\"new\",\"allow_direct\":true"
            + ",\"allow_rollup_hdrs\":true,\"deny_delete\":true";

    private final LoadCluster cluster;
    private final WorkloadRun.Settings settings;
    private final OperationMeter meter;
    private final String stream;
    private int lastNode;

    private interface ClientTask {
        void run(JetStreamLoadClient client) throws IOException, InterruptedException;
    }

    JetStreamLoad(LoadCluster cluster, WorkloadRun.Settings settings, OperationMeter meter, String stream) {
        this.cluster = cluster;
        this.settings = settings;
        this.meter = meter;
        this.stream = stream;
    }

    void workQueue() throws IOException, InterruptedException {
        int backlog = storeBacklog(",\"retention\":\"workqueue\"");
        setUp(client -> client.createPullConsumer(stream, WORKERS, "", ACK_PENDING_MAX));
        startAll(client -> meter.repeat(() -> client.ackSync(client.fetch(stream, WORKERS, 1))));
        meter.measure("jobs", backlog);
    }

    void pushOneAtATime() throws IOException, InterruptedException {
        int backlog = storeBacklog("");
        startAll(client -> {
            client.createPushConsumer(stream, 1);
            for (int i = 0; i < backlog; i++) {
                client.ack(client.receive());
                meter.count();
            }
        });
        meter.measure("deliveries", (long) backlog * settings.count());
    }

    void sharedPull() throws IOException, InterruptedException {
        int backlog = storeBacklog("");
        setUp(client -> client.createPullConsumer(stream, WORKERS, "", ACK_PENDING_MAX));
        startAll(client -> {
            while (!Thread.interrupted()) {
                client.ack(client.fetch(stream, WORKERS, Math.min(PULL_BATCH, wideWindow())));
                meter.count();
            }
        });
        meter.measure("deliveries", backlog);
    }

    /** The single worker comes last, so that cold nodes cannot improve the ratio. */
    void orderPerKey(BenchTable out) throws IOException, InterruptedException {
        long perWorker = settings.warmUp().plus(settings.time()).dividedBy(WORK);
        createStream("");
        setUp(wideWindow(), client -> {
            for (long i = 0; i < 2 * perWorker * settings.count(); i++) {
                client.publish(randomSubject(ORDER_KEYS), "", payload());
            }
        });
        double ofAll = workInOrder(WORKERS, settings.count());
        double ofOne = workInOrder("single", 1);
        out.row("speedup", String.format(Locale.ROOT, "%.1f", ofAll / Math.max(1, ofOne)));
    }

    private double workInOrder(String consumer, int workers) throws IOException, InterruptedException {
        setUp(client -> client.createKeyedConsumer(stream, consumer, ACK_PENDING_MAX));
        List<ClientLoop> running = new ArrayList<>();
        for (int i = 0; i < workers; i++) {
            running.add(start(1, client -> {
                while (!Thread.interrupted()) {
                    LoadInbox.Item message = client.fetch(stream, consumer, WORKER_BATCH);
                    LoadCluster.pass(WORK);
                    client.ack(message);
                    client.flush();
                    meter.count();
                }
            }));
        }
        double rate = meter.measure("messages of " + (workers == 1 ? "one worker" : "all workers"), Long.MAX_VALUE);
        for (ClientLoop worker : running) {
            worker.close();
        }
        return rate;
    }

    void putKeys() throws IOException, InterruptedException {
        int keys = storeKeys();
        startAll(client -> meter.repeat(() -> client.publish(randomSubject(keys), "", payload())));
        meter.measure("puts");
    }

    void getKeys() throws IOException, InterruptedException {
        int keys = storeKeys();
        startAll(client -> meter.repeat(() -> client.getLast(stream, randomSubject(keys))));
        meter.measure("gets");
    }

    void publishToDelivery() throws IOException, InterruptedException {
        createStream("");
        start(1, client -> {
            client.createPushConsumer(stream, ACK_PENDING_MAX);
            while (!Thread.interrupted()) {
                LoadInbox.Item message = client.receive();
                meter.countWithLatency(RandomPayloads.ageNanos(message.payload()));
                client.ack(message);
            }
        });
        long intervalNanos = 1_000_000_000L / settings.count();
        start(wideWindow(), client -> {
            for (long due = System.nanoTime(); !Thread.interrupted(); due += intervalNanos) {
                LockSupport.parkNanos(due - System.nanoTime());
                client.publish(stream + ".0", "", payload());
                client.flush();
            }
        });
        meter.measure("deliveries");
    }

    void manySubjects() throws IOException, InterruptedException {
        createStream("");
        start(wideWindow(), client -> {
            String header = "Nats-Msg-Id: " + UUID.randomUUID() + "-";
            for (long number = 0; !Thread.interrupted(); number++) {
                if (client.publish(randomSubject(settings.count()), header + number, payload())) {
                    meter.count();
                }
            }
        });
        meter.measure("acknowledged publishes");
    }

    /** Leaves one node down. */
    void manyConsumers(BenchTable out) throws IOException, InterruptedException {
        setUp(client -> {
            for (int i = 0; i < settings.count(); i += CONSUMERS_PER_STREAM) {
                client.createStream(streamOf(i), streamOf(i) + ".*", "");
            }
        });
        long start = System.nanoTime();
        setUp(client -> {
            for (int i = 0; i < settings.count(); i++) {
                client.createPullConsumer(streamOf(i), WORKERS + i, streamOf(i) + "." + i, ACK_PENDING_MAX);
            }
        });
        out.row("consumers created", BenchTable.perSecond(settings.count() / WorkloadRun.secondsSince(start)));

        double cpuSecondsBefore = cluster.cpuSeconds();
        LoadCluster.pass(settings.time());
        double cpus =
                (cluster.cpuSeconds() - cpuSecondsBefore) / settings.time().toSeconds();
        out.row("all nodes, while the consumers are idle", String.format(Locale.ROOT, "%.2f CPUs", cpus));

        ClientLoop load = start(1, client -> meter.repeat(() -> publishAndFetch(client)));
        meter.measure("publishes with their fetch");
        load.close();
        out.row("SIGKILL of the leader to the next delivery", BenchTable.millis(failoverMillis()));
    }

    private double failoverMillis() throws InterruptedException {
        NodeProcess leader = cluster.processes().awaitLeader(Duration.ofSeconds(30));
        CompletableFuture<Long> pauseNanos = new CompletableFuture<>();
        long start = System.nanoTime();
        leader.kill();
        cluster.run(cluster.indexOf(leader.id()) + 1, client -> {
            publishAndFetch(new JetStreamLoadClient(client, 1));
            pauseNanos.complete(System.nanoTime() - start);
        });
        cluster.awaitSetUp("a delivery of the new leader", pauseNanos::isDone);
        return pauseNanos.join() / 1e6;
    }

    private void publishAndFetch(JetStreamLoadClient client) throws IOException, InterruptedException {
        int consumer = ThreadLocalRandom.current().nextInt(settings.count());
        client.publish(streamOf(consumer) + "." + consumer, "", payload());
        client.ack(client.fetch(streamOf(consumer), WORKERS + consumer, 1));
    }

    private String streamOf(int consumer) {
        return stream + (consumer / CONSUMERS_PER_STREAM);
    }

    private int storeBacklog(String config) throws IOException, InterruptedException {
        return store(config, BACKLOG_PER_SECOND * settings.time().toSeconds(), BACKLOG_SUBJECTS);
    }

    private int storeKeys() throws IOException, InterruptedException {
        return store(BUCKET, KEYS_MAX, KEYS_MAX);
    }

    /** Creates the stream, and returns the number of its messages. */
    private int store(String config, long messagesMax, int subjects) throws IOException, InterruptedException {
        createStream(config);
        int messages = (int) Math.min(messagesMax, STORED_BYTES_MAX / settings.payloadBytes());
        setUp(wideWindow(), client -> {
            for (int i = 0; i < messages; i++) {
                client.publish(stream + "." + (i % subjects), "", payload());
            }
        });
        return messages;
    }

    private void createStream(String config) throws IOException, InterruptedException {
        setUp(client -> client.createStream(stream, stream + ".*", config));
    }

    private void setUp(ClientTask task) throws IOException, InterruptedException {
        setUp(SET_UP_WINDOW, task);
    }

    private void setUp(int window, ClientTask task) throws IOException, InterruptedException {
        try (LoadClient connection = cluster.connect(0)) {
            JetStreamLoadClient client = new JetStreamLoadClient(connection, window);
            task.run(client);
            client.awaitResponses();
        }
    }

    private void startAll(ClientTask task) {
        for (int i = 0; i < settings.count(); i++) {
            start(1, task);
        }
    }

    private ClientLoop start(int window, ClientTask task) {
        return cluster.run(++lastNode, client -> task.run(new JetStreamLoadClient(client, window)));
    }

    private String randomSubject(int subjects) {
        return stream + "." + ThreadLocalRandom.current().nextInt(subjects);
    }

    private ByteString payload() {
        return RandomPayloads.create(0, settings.payloadBytes());
    }

    private int wideWindow() {
        return AsyncPublisher.wideWindow(settings.payloadBytes());
    }
}
