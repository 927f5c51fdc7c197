package io.stanchion.chaos.bench;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.Republish;
import io.nats.client.api.StreamConfiguration;
import io.nats.streaming.protobuf.StartPosition;
import io.stanchion.chaos.bench.load.AckLedger;
import io.stanchion.chaos.bench.load.AsyncPublisher;
import io.stanchion.chaos.bench.load.ClientLoop;
import io.stanchion.chaos.bench.load.LoadClient;
import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.JvmProfile;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.nemesis.model.Fault;
import io.stanchion.chaos.nemesis.model.Targets;
import io.stanchion.chaos.profile.RoundPlan;
import io.stanchion.chaos.profile.RoundSettings;
import io.stanchion.chaos.profile.Rounds;
import io.stanchion.chaos.profile.Verdict;
import io.stanchion.chaos.workload.RawConnection;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The smallest machines that the manual names, with JetStream, monitoring, and the defaults of the launcher. */
@InSuite(Suite.RESOURCES)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs cgroups")
class SmallMachineIT {
    private static final Duration FLOOD = Duration.ofSeconds(Integer.getInteger("flood.seconds", 3));
    private static final int STALLED_SUBSCRIBERS = 80;

    /** The C2 compiler needs memory too. */
    private static final ClusterVariant AS_IN_PRODUCTION = new ClusterVariant(false, JvmProfile.SMALL);

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0} x {1} MB")
    @CsvSource({"3, 1024, LEADER", "1, 512, ALL"})
    void shouldPassAChaosRound(int nodes, int megabytes, Targets killed) throws Exception {
        try (MemoryLimit limit = new MemoryLimit(megabytes, directory)) {
            Fault kill = new Fault(
                    "kill-small-" + killed.label(),
                    killed,
                    ClusterRequirements.PLAIN.ofSize(nodes).startedBy(limit::launcher),
                    killed.guarantee(),
                    (chosen, cluster, random, faults) -> {
                        faults.record("SIGKILL " + Targets.names(chosen));
                        chosen.forEach(NodeProcess::kill);
                        chosen.forEach(NodeProcess::start);
                    });
            RoundSettings settings = new RoundSettings(
                    new RoundPlan(List.of(kill), 1, Duration.ZERO, AS_IN_PRODUCTION),
                    300,
                    RoundSettings.PAUSE_MAX.multipliedBy(2),
                    Duration.ofMinutes(2),
                    Map.of(),
                    Path.of("target", "chaos-report"));
            List<Verdict> verdicts = new ArrayList<>();

            Rounds.play(List.of(settings), verdicts::add);

            assertThat(verdicts)
                    .as("findings; histories and logs are in %s", settings.directory())
                    .flatMap(Verdict::findings)
                    .map(finding -> finding.checker() + ": " + finding.what())
                    .isEmpty();
            assertPeakWithin(megabytes, limit);
        }
    }

    @ParameterizedTest(name = "{0} x {1} MB")
    @CsvSource({"3, 1024", "1, 512"})
    void shouldRefuseFloodsAndKeepServing(int nodes, int megabytes) throws Exception {
        try (MemoryLimit limit = new MemoryLimit(megabytes, directory);
                LoadCluster cluster = LoadCluster.of(ProcessCluster.startFor(
                        ClusterRequirements.of(ClusterRequirements.Part.JETSTREAM)
                                .ofSize(nodes)
                                .startedBy(limit::launcher)
                                .andSettings("store_limits { max_channels: 0, max_subs: 0, max_msgs: 0 }"),
                        AS_IN_PRODUCTION));
                RawConnection subscriber = new RawConnection(
                        cluster.node(0).host(), cluster.node(0).clientPort(), (int) TIMEOUT.toMillis())) {
            assertThat(logLines(cluster))
                    .filteredOn(line -> line.contains("heap of") || line.contains("warning:"))
                    .isEmpty();
            createStream(cluster.node(1));

            try {
                subscribeUntilRefused(subscriber);
                flood(cluster, Workload.LARGE, 8, 65_536);
                flood(cluster, Workload.SUBJECTS, 100_000, 512);
                flood(cluster, Workload.CORE, 4, 65_536);
                flood(cluster, Workload.OVERLOAD, 300, 1_000_000);
                stallSubscribersAndFillTheState(cluster);
                passLargestMessage(cluster.node(1));
            } finally {
                logLines(cluster).stream()
                        .filter(line -> !line.contains("[INF]") && !line.contains("maximum subscriptions"))
                        .limit(50)
                        .forEach(System.out::println);
            }

            assertThat(cluster.processes().nodes()).allMatch(NodeProcess::isAlive);
            assertThat(logLines(cluster))
                    .filteredOn(line -> line.contains("OutOf") || line.contains("internal error"))
                    .isEmpty();
            assertPeakWithin(megabytes, limit);
        }
    }

    /** The connection stays open, so its share of the pool is full during all other floods. */
    private static void subscribeUntilRefused(RawConnection subscriber) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int sid = 100; sid < 40_000; sid++) {
            lines.append("SUB idle.").append(sid).append(' ').append(sid).append("\r\n");
        }
        subscriber.out().write(lines.toString().getBytes(ISO_8859_1));
        assertThatIOException().isThrownBy(subscriber::nextPayload).withMessageContaining("maximum subscriptions");
    }

    private static void flood(LoadCluster cluster, Workload workload, int count, int payloadBytes) throws Exception {
        BenchTable out = new BenchTable(new PrintWriter(System.out, true, ISO_8859_1));
        out.title(workload.describe(count));
        new WorkloadRun(cluster, new WorkloadRun.Settings(count, payloadBytes, Duration.ZERO, FLOOD), out)
                .run(workload);
    }

    /** The subscribers stop reading their sockets at the first message. Together they wait for 1.6 GB. */
    private static void stallSubscribersAndFillTheState(LoadCluster cluster) throws Exception {
        List<AckLedger> stored = AckLedger.of("stored", 1);
        AsyncPublisher publisher = new AsyncPublisher(cluster, stored, 200_000, 4);
        publisher.stopAfter(100);
        await().until(cluster.run(0, publisher)::isDone);

        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        AtomicInteger stalled = new AtomicInteger();
        try {
            for (int i = 0; i < STALLED_SUBSCRIBERS; i++) {
                cluster.run(0, client -> {
                    client.subscribe(
                            LoadClient.subscriptionTo(stored.get(0).channel()).setStartPosition(StartPosition.First),
                            message -> stalled.incrementAndGet() > 0 && resumed.join());
                    client.keepOpen();
                });
            }
            await().until(() -> stalled.get() >= STALLED_SUBSCRIBERS);

            ClientLoop creator = cluster.run(1, new AsyncPublisher(cluster, AckLedger.of("many", 50_000), 16, 512));
            await().atMost(TIMEOUT.multipliedBy(2))
                    .until(() -> cluster.errors().keySet().stream().anyMatch(text -> text.contains("memory limit")));
            creator.close();
        } finally {
            resumed.complete(true);
            cluster.closeClients();
        }
    }

    private static void createStream(NodeProcess node) throws Exception {
        try (Connection client = connect(node)) {
            JetStreamManagement streams = client.jetStreamManagement();
            streams.addStream(StreamConfiguration.builder()
                    .name("LARGEST")
                    .subjects("largest")
                    .republish(new Republish("largest", "copy", false))
                    .build());
            streams.addOrUpdateConsumer(
                    "LARGEST", ConsumerConfiguration.builder().durable("reader").build());
        }
    }

    /** Through the pools of a publish, a pull, a read and a republish. */
    private static void passLargestMessage(NodeProcess node) throws Exception {
        try (Connection client = connect(node)) {
            byte[] payload = new byte[(int) client.getMaxPayload()];
            new Random(1).nextBytes(payload);
            Subscription copies = client.subscribe("copy");
            ConsumerContext consumer = client.getConsumerContext("LARGEST", "reader");

            long sequence = client.jetStream().publish("largest", payload).getSeqno();

            assertThat(consumer.next(TIMEOUT).getData()).isEqualTo(payload);
            assertThat(client.jetStreamManagement()
                            .getMessage("LARGEST", sequence)
                            .getData())
                    .isEqualTo(payload);
            assertThat(copies.nextMessage(TIMEOUT).getData()).isEqualTo(payload);
        }
    }

    private static Connection connect(NodeProcess node) throws Exception {
        return Nats.connect(Options.builder()
                .server(node.clientUrl())
                .connectionTimeout(TIMEOUT)
                .build());
    }

    private static List<String> logLines(LoadCluster cluster) throws IOException {
        List<String> lines = new ArrayList<>();
        for (NodeProcess node : cluster.processes().nodes()) {
            lines.addAll(Files.readAllLines(node.logFile(), ISO_8859_1));
        }
        return lines;
    }

    private static void assertPeakWithin(int megabytes, MemoryLimit limit) {
        System.out.printf(
                "peak: %d of %d MB, %s%n",
                limit.peakMegabytes(), megabytes, limit.isEnforced() ? "enforced" : "not enforced");
        // The kernel counts a mapped file only for the cgroup that has read it first, but for each process.
        if (!limit.isEnforced()) {
            assertThat(limit.peakMegabytes()).isBetween(1L, (long) megabytes);
        }
    }
}
