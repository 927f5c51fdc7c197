package io.stanchion.chaos.bench;

import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.bench.load.RandomPayloads;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stanchion bench workload}: one kind of work, and what it means for another client. */
@Command(
        name = "workload",
        description = {
            "Gives a new cluster of three one kind of work, with random payloads.",
            "Reports the rate, the longest pause of a well-behaved client beside it, and the resources of the nodes."
        },
        footerHeading = "%nWorkloads, with the defaults of COUNT and BYTES:%n",
        footer = {
            "NATS Streaming:",
            "  fill       one publisher fills COUNT channels in turn (200, 4096)",
            "  large      COUNT publishers of large messages (2, 65536)",
            "  sync       COUNT publishers that wait for each ack (32, 1024)",
            "  queue      a queue group of COUNT members with MaxInFlight 1 (8, 64)",
            "  holes      a subscriber acks every second one of COUNT messages (400000, 16)",
            "  burst      latency before and after a burst of COUNT publishers (10, 128)",
            "  overload   new clients connect beside COUNT publishers (300, 1000000)",
            "Plain NATS, from one node to another:",
            "  core       COUNT publishers to COUNT subscribers (2, 128)",
            "  req        COUNT clients that wait for each reply (1, 128)",
            "MQTT, from one node to another:",
            "  mqtt       COUNT publishers with QoS 1 to as many sessions (1, 128)",
            "JetStream:",
            "  jobs       COUNT workers fetch one message and wait for the ack (8, 512)",
            "  sub1       COUNT push consumers with max_ack_pending 1 (1, 128)",
            "  pull       COUNT workers share a pull consumer (4, 512)",
            "  keys       COUNT workers of 10 ms with order per key, and one (16, 128)",
            "  kvput      COUNT clients put keys (16, 256)",
            "  kvget      COUNT clients get keys (16, 256)",
            "  e2e        publish to delivery at COUNT messages a second (500, 128)",
            "  subjects   publishes with message IDs to COUNT subjects (10000, 512)",
            "  consumers  COUNT filtered consumers, and a leader kill (5000, 128)"
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class WorkloadCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "WORKLOAD", description = "One or more of those below; all if none is named.")
    private List<Workload> workloads = List.of(Workload.values());

    @Option(
            names = {"-n", "--count"},
            paramLabel = "COUNT",
            description = "Channels, clients or messages; see below.")
    private @Nullable Integer count;

    @Option(names = "--size", paramLabel = "BYTES", description = "The size of a payload, from 16 to 1040000.")
    private @Nullable Integer payloadBytes;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            description = "Seconds of work before a rate is measured (${DEFAULT-VALUE}).")
    private int warmUpSeconds = 10;

    @Option(names = "--seconds", paramLabel = "S", description = "Seconds per measurement (${DEFAULT-VALUE}).")
    private int seconds = 20;

    @Override
    public Integer call() throws InterruptedException {
        CommandLine commandLine = Objects.requireNonNull(spec).commandLine();
        if (payloadBytes != null
                && (payloadBytes < RandomPayloads.BYTES_MIN || payloadBytes > RandomPayloads.BYTES_MAX)) {
            throw new ParameterException(
                    commandLine, "--size must be from " + RandomPayloads.BYTES_MIN + " to " + RandomPayloads.BYTES_MAX);
        }
        if (seconds < 1 || (count != null && count < 1)) {
            throw new ParameterException(commandLine, "--seconds and --count must be at least 1");
        }
        try {
            for (Workload workload : workloads) {
                measure(workload, new BenchTable(commandLine.getOut()));
            }
            return 0;
        } catch (IOException | ClusterException e) {
            commandLine.getErr().println("stanchion bench: " + e.getMessage());
            return 2;
        }
    }

    private void measure(Workload workload, BenchTable out) throws IOException, InterruptedException {
        WorkloadRun.Settings settings = new WorkloadRun.Settings(
                Objects.requireNonNullElse(count, workload.count()),
                Objects.requireNonNullElse(payloadBytes, workload.payloadBytes()),
                Duration.ofSeconds(warmUpSeconds),
                Duration.ofSeconds(seconds));
        out.title(workload + ": " + workload.describe(settings.count()) + ", " + settings.payloadBytes() + " B");
        Path directory = ProcessCluster.newDirectory("stanchion-bench-");
        try (LoadCluster cluster = LoadCluster.start(directory, directory, 0, workload.nodeSettings())) {
            new WorkloadRun(cluster, settings, out).run(workload);
        }
    }
}
