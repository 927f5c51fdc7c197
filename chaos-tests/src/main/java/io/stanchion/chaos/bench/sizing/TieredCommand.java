package io.stanchion.chaos.bench.sizing;

import io.stanchion.chaos.bench.load.AsyncPublisher;
import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.bench.load.RandomPayloads;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code stanchion bench tiered}. */
@Command(
        name = "tiered",
        description = {
            "Compares a new cluster of three without tiered storage and one with it.",
            "Each fills a channel and a stream with random payloads, rebuilds a follower from an empty disk, and replays every message from that node."
                    + " Exits with 1 if a message is missing or wrong."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class TieredCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--stored",
            paramLabel = "SIZE",
            defaultValue = "20GB",
            converter = SizeConverter.class,
            description = "Payloads with tiered storage, in MB or GB (${DEFAULT-VALUE}).")
    private long storedBytes;

    @Option(
            names = "--local",
            paramLabel = "SIZE",
            defaultValue = "1GB",
            converter = SizeConverter.class,
            description = "How much of that stays on each node (${DEFAULT-VALUE}).")
    private long localBytes;

    @Option(
            names = "--baseline",
            paramLabel = "SIZE",
            defaultValue = "4GB",
            converter = SizeConverter.class,
            description = "Payloads without tiered storage (${DEFAULT-VALUE}).")
    private long baselineBytes;

    @Option(names = "--size", paramLabel = "BYTES", description = "The size of a payload (${DEFAULT-VALUE}).")
    private int payloadBytes = 4096;

    @Option(
            names = "--window",
            paramLabel = "N",
            description = "Unacknowledged messages of a publisher; many if this is left out.")
    private int window;

    @Option(
            names = "--rest",
            paramLabel = "S",
            description = "Seconds for the nodes to free disk space before it is measured (${DEFAULT-VALUE}).")
    private int restSeconds = 60;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "A directory, or s3://bucket/prefix with the variables AWS_*. The objects stay there."
                    + " If this is left out, SeaweedFS runs on this machine.")
    private String url = "";

    @Option(names = "--data", paramLabel = "DIR", description = "For the data during the run (${DEFAULT-VALUE}).")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(
                payloadBytes >= RandomPayloads.BYTES_MIN && payloadBytes <= RandomPayloads.BYTES_MAX,
                "--size must be from " + RandomPayloads.BYTES_MIN + " to " + RandomPayloads.BYTES_MAX);
        require(localBytes > 0 && localBytes < storedBytes, "--local must be above 0 and below --stored");
        require(
                baselineBytes >= 4L * payloadBytes && baselineBytes <= storedBytes,
                "--baseline must be from four messages to --stored");
        require(
                !url.isEmpty() || ExternalProgram.SEAWEEDFS.isInstalled(),
                "put weed of SeaweedFS into PATH, or name a --url");
        Path directory = Files.createTempDirectory(Files.createDirectories(data).toAbsolutePath(), "stanchion-bench-");
        try {
            Map<String, Double> baseline = run(directory.resolve("baseline"), baselineBytes, "");
            try (S3Server server = url.isEmpty() ? S3Server.start(directory.resolve("objects")) : null) {
                String storage = server == null ? "url: \"" + url + "\"" : S3Server.settings(server.port(), "bench");
                String block = "tiered_storage { " + storage + ", local_bytes: " + localBytes + " }\n";
                print(baseline, run(directory.resolve("tiered"), storedBytes, block));
            }
        } catch (IOException | ClusterException e) {
            commandLine().getErr().println("stanchion bench: " + e + "; logs and objects are kept in " + directory);
            return 1;
        }
        Directories.delete(directory);
        return 0;
    }

    private Map<String, Double> run(Path logs, long bytes, String block) throws IOException, InterruptedException {
        Path nodes = Files.createDirectories(logs.resolve("nodes"));
        String settings = "jetstream { max_file_store: " + 10 * storedBytes + " }\n" + block;
        try (LoadCluster cluster = LoadCluster.start(nodes, logs, 0, settings)) {
            TieredRun.Load load = new TieredRun.Load(
                    Math.toIntExact(bytes / 2 / payloadBytes),
                    Math.toIntExact(baselineBytes / 4 / payloadBytes),
                    payloadBytes,
                    window > 0 ? window : AsyncPublisher.wideWindow(payloadBytes));
            return new TieredRun(cluster, load, step -> line("%s: %s", logs.getFileName(), step))
                    .run(block.isEmpty() ? Long.MAX_VALUE : localBytes, Duration.ofSeconds(restSeconds));
        }
    }

    private void print(Map<String, Double> baseline, Map<String, Double> tiered) {
        line("%n%-52s %12s %12s %9s", "payloads of " + payloadBytes + " B", "baseline", "tiered", "change");
        baseline.forEach((name, without) -> {
            double with = Objects.requireNonNull(tiered.get(name));
            String change = without < 1 ? "" : String.format(Locale.ROOT, "%+.0f %%", 100 * (with / without - 1));
            line("%-52s %12.1f %12.1f %9s", name, without, with, change);
        });
        line("Both protocols have replayed every message, intact and in order.");
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency of this module
    private void line(String format, Object... values) {
        commandLine().getOut().println(String.format(Locale.ROOT, format, values));
        commandLine().getOut().flush();
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            throw new ParameterException(commandLine(), problem);
        }
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec).commandLine();
    }
}
