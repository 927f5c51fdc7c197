package io.stanchion.chaos.demo;

import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ClusterPlan;
import io.stanchion.chaos.cluster.JvmProfile;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stanchion demo}, see {@link DemoRun}. Exit status 0: success; 1: failure; 2: the demo could not run. */
@Command(
        name = "demo",
        description =
                "Starts three nodes on this machine, kills the leader while publishing, brings it back, and counts.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Demo implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int NOT_TRIED = 2;
    private static final long DISK_BYTES_NEEDED = 500L << 20;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--ports",
            split = ",",
            paramLabel = "PORT",
            description = "Client ports (default: 4222,4223,4224).")
    private List<Integer> ports = List.of(4222, 4223, 4224);

    @Option(names = "--messages", paramLabel = "N", description = "How many messages to publish.")
    private int messages;

    @Option(names = "--seconds", paramLabel = "S", description = "How long to publish (default: ${DEFAULT-VALUE}).")
    private int seconds = 15;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Messages per second; 0 is as fast as it goes, with --messages (default: ${DEFAULT-VALUE}).")
    private int rate = 2000;

    @Option(names = "--size", paramLabel = "BYTES", description = "Payload size (default: ${DEFAULT-VALUE}).")
    private int size = 128;

    @Option(names = "--keep", description = "Leave the cluster running.")
    private boolean keep;

    @Option(names = "--seed", paramLabel = "N", description = "Seed of the payloads (default: a random one, printed).")
    private long seed = ThreadLocalRandom.current().nextLong(1, 1_000_000);

    @Override
    public Integer call() throws InterruptedException {
        ProgressDisplay screen =
                new ProgressDisplay(commandLine().getOut(), ProgressDisplay.standardOutputIsTerminal());
        try {
            return play(screen);
        } catch (ClusterException | IOException e) {
            screen.line(screen.bad("stanchion demo: ") + e.getMessage());
            return NOT_TRIED;
        }
    }

    private int play(ProgressDisplay screen) throws IOException, InterruptedException {
        checkArguments();
        checkPorts();
        Path directory = newDirectory();
        try (ProcessCluster cluster = new ProcessCluster(
                ClusterPlan.onPorts(directory, ports).withEnvironment(JvmProfile.QUICK.environment()))) {
            DemoReport report;
            try (DemoRun run = new DemoRun(settings(), cluster, screen)) {
                report = run.execute();
            }
            screen.line("");
            report.summary(screen).forEach(screen::line);
            screen.line("");
            int status = conclude(report.verdict(), screen);
            if (keep) {
                leaveRunning(cluster, screen);
            }
            return status;
        }
    }

    private int conclude(DemoReport.Verdict verdict, ProgressDisplay screen) {
        switch (verdict) {
            case PASSED -> {
                screen.line(screen.good("PASSED") + "  nothing lost, no publish failed, order held");
                return 0;
            }
            case SLOW_MACHINE -> {
                screen.line(screen.strong("SLOW MACHINE")
                        + "  nothing lost and order held, but not all was done in time; try again when it is"
                        + " less busy");
                return NOT_TRIED;
            }
            default -> {
                screen.line(screen.bad("FAILED") + "  repeat with --seed " + seed);
                return 1;
            }
        }
    }

    private DemoSettings settings() {
        int count = messages > 0 ? messages : Math.multiplyExact(seconds, rate);
        return new DemoSettings(ports, count, rate, size, keep, seed);
    }

    private void checkArguments() {
        if (ports.size() != NODES) {
            throw new ClusterException("--ports needs three ports, such as --ports 4222,4223,4224");
        }
        if (messages <= 0 && (rate <= 0 || seconds <= 0)) {
            throw new ClusterException("give --messages, or a --rate and --seconds above 0");
        }
    }

    private void checkPorts() {
        for (int port : ports) {
            if (!LoopbackPorts.isFree(port)) {
                throw new ClusterException("port " + port
                        + " on 127.0.0.1 is taken; stop what listens there, or choose others with --ports");
            }
        }
    }

    private static Path newDirectory() throws IOException {
        Path directory = ProcessCluster.newDirectory("stanchion-demo-");
        long usable = Files.getFileStore(directory).getUsableSpace();
        if (usable < DISK_BYTES_NEEDED) {
            Files.delete(directory);
            throw new ClusterException("only " + (usable >> 20) + " MiB are free in " + directory.getParent()
                    + ", the demo needs 500; set java.io.tmpdir to a directory with more space");
        }
        return directory;
    }

    private static void leaveRunning(ProcessCluster cluster, ProgressDisplay screen) {
        cluster.keep();
        String urls = cluster.nodes().stream().map(NodeProcess::clientUrl).collect(Collectors.joining(","));
        String pids =
                cluster.nodes().stream().map(node -> Long.toString(node.pid())).collect(Collectors.joining(" "));
        screen.line("");
        screen.line("The cluster is still running.");
        screen.line("  connect to  " + urls + "   cluster ID " + cluster.clusterId());
        screen.line("  stop it     kill " + pids);
        screen.line("  its data    " + cluster.directory());
        screen.line(
                "  It has neither users nor TLS. For your own cluster, see \"Give clients TLS and authentication\" in"
                        + " docs/tasks.md");
    }

    private CommandLine commandLine() {
        if (spec == null) {
            throw new IllegalStateException("run through picocli");
        }
        return spec.commandLine();
    }
}
