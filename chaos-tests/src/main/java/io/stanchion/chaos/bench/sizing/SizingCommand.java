package io.stanchion.chaos.bench.sizing;

import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.bench.load.RandomPayloads;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code stanchion bench sizing}. */
@Command(
        name = "sizing",
        description = {
            "Runs a new cluster of three at production size, with random payloads.",
            "Fills the channels up to their limits and keeps publishing. Under that load it replays the channels from their"
                    + " oldest messages, and rebuilds a follower from an empty disk. Finally it reads everything from that node, and"
                    + " checks that no acknowledged message is missing.",
            "Writes samples.csv as it goes, summary.txt, plot.svg, and the logs of the nodes. Exits with 1 if a check fails."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class SizingCommand implements Callable<Integer> {
    private static final int NODES = 3;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--stored",
            paramLabel = "SIZE",
            defaultValue = "10GB",
            converter = SizeConverter.class,
            description = "Messages on each node, in MB or GB (${DEFAULT-VALUE}).")
    private long storedBytes;

    @Option(names = "--channels", paramLabel = "N", description = "Channels (${DEFAULT-VALUE}).")
    private int channels = 1000;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Seconds of load after the fill (${DEFAULT-VALUE}); more if the rebuild takes longer.")
    private int seconds = 1800;

    @Option(names = "--size", paramLabel = "BYTES", description = "The size of a payload (${DEFAULT-VALUE}).")
    private int payloadBytes = 4096;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Messages a second after the fill; full speed if it is left out.")
    private int rate;

    @Option(
            names = "--subscriptions",
            paramLabel = "N",
            description = "Channels with a live subscriber (${DEFAULT-VALUE}).")
    private int subscriptions = 100;

    @Option(names = "--interval", paramLabel = "S", description = "Seconds between samples (${DEFAULT-VALUE}).")
    private int intervalSeconds = 5;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "For the results (${DEFAULT-VALUE}). It must not contain earlier ones.")
    private Path report = Path.of("sizing-report");

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Where the nodes keep their data during the run (${DEFAULT-VALUE}).")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    @Override
    public Integer call() throws InterruptedException {
        SizingSettings settings = settings();
        try {
            checkDirectories(settings);
            Path nodes = Files.createTempDirectory(data.toAbsolutePath(), "stanchion-bench-");
            try (LoadCluster cluster = LoadCluster.start(nodes, report, settings.channelBytesMax())) {
                return run(cluster, settings) ? 0 : 1;
            }
        } catch (IOException | ClusterException e) {
            commandLine().getErr().println("stanchion bench: " + e);
            return 2;
        }
    }

    /** The data of a failed run is the evidence, so it stays. */
    private boolean run(LoadCluster cluster, SizingSettings settings) throws IOException, InterruptedException {
        boolean hasPassed = false;
        try {
            hasPassed = new SizingRun(cluster, settings, report, commandLine().getOut()).run();
            return hasPassed;
        } finally {
            if (!hasPassed) {
                ProcessCluster processes = cluster.processes();
                processes.nodes().forEach(NodeProcess::kill);
                processes.keep();
                commandLine().getErr().println("the data of the nodes is kept in " + processes.directory());
            }
        }
    }

    private SizingSettings settings() {
        require(
                channels > 0 && seconds > 0 && intervalSeconds > 0,
                "--channels, --seconds and --interval must be at least 1");
        require(rate >= 0 && subscriptions >= 0, "--rate and --subscriptions must not be negative");
        require(
                payloadBytes >= RandomPayloads.BYTES_MIN && payloadBytes <= RandomPayloads.BYTES_MAX,
                "--size must be from " + RandomPayloads.BYTES_MIN + " to " + RandomPayloads.BYTES_MAX);
        SizingSettings settings = new SizingSettings(
                storedBytes,
                channels,
                payloadBytes,
                Duration.ofSeconds(seconds),
                rate,
                Math.min(subscriptions, channels),
                Duration.ofSeconds(intervalSeconds));
        require(
                settings.retainedMessagesMin() > 0,
                "a channel cannot hold one message; raise --stored or lower --channels");
        return settings;
    }

    private void checkDirectories(SizingSettings settings) throws IOException {
        require(
                !Files.exists(report.resolve(SampleLog.CSV)),
                report + " has the results of an earlier run; name another --report");
        require(
                !report.toAbsolutePath().toString().matches(".*[\\s:].*"),
                "the path of --report must not contain blanks or colons");
        Files.createDirectories(report);
        long free = Files.getFileStore(Files.createDirectories(data)).getUsableSpace();
        long messages = NODES * settings.storedBytes();
        String advice = data + " has " + free / 1_000_000 + " MB free, and the run may need " + 2 * messages / 1_000_000
                + " MB";
        require(free > messages, advice + "; name another --data");
        if (free < 2 * messages) {
            commandLine().getErr().println("warning: " + advice);
        }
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
