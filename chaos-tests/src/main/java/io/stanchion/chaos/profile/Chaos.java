package io.stanchion.chaos.profile;

import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.JvmProfile;
import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Nemesis;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stanchion chaos}. Exit status 0: no findings; 1: findings; 2: the test could not run. */
@Command(
        name = "chaos",
        description = "Breaks a cluster of real processes on this machine under load, and checks what clients saw and"
                + " what is on the disks.",
        subcommands = ChaosSummary.class,
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Chaos implements Callable<Integer> {
    private static final Logger log = LoggerFactory.getLogger(Chaos.class);
    private static final int NOT_TRIED = 2;

    /** What to run. */
    enum Profile {
        /** The fixed rounds of {@link RoundMatrix#GATE}. Tolerates a busy machine. */
        CI,
        /** One round of each nemesis. */
        SOAK,
        /** All nemeses, repeatedly, until the time is over. Continues an earlier run in the same directory. */
        LONG,
        /** One round of each nemesis for a fault-tolerance group. */
        FT,
        /** One round of each nemesis for clients behind a link. */
        LINKS,
        /** One round of one nemesis. */
        ONE;

        Duration pauseMax() {
            return Duration.ofSeconds(this == CI ? 20 : 10);
        }
    }

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PROFILE",
            description = "One of ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Profile profile = Profile.CI;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NEMESIS", description = "For profile one.")
    private String nemesisName = "";

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Decides faults and workload; profile ci has fixed seeds.")
    private long seed = ThreadLocalRandom.current().nextLong(1, 1_000_000);

    @Option(
            names = "--time",
            paramLabel = "S",
            description =
                    "Seconds of each round (soak and links: 6, ft and one: 20), or of the whole run (long: 7200).")
    private long seconds;

    @Option(names = "--tls", description = "For profile one: mutual TLS between the nodes.")
    private boolean tls;

    @Option(names = "--jvm", paramLabel = "PROFILE", description = "For profile one: small (the default) or large.")
    private JvmProfile jvm = JvmProfile.SMALL;

    @Option(names = "--rate", paramLabel = "N", description = "Publishes per second (default: ${DEFAULT-VALUE}).")
    private int rate = 300;

    @Option(
            names = "--ready-timeout",
            paramLabel = "S",
            description = "How many seconds a node may take to be ready (default: ${DEFAULT-VALUE}).")
    private long timeoutSeconds = 120;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Where the report goes, and what belongs to failures.")
    private Path directory = Path.of("chaos-report");

    private final List<Verdict> failures = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = commandLine().getOut();
        try {
            RoundTable roundTable = profile == Profile.LONG ? RoundTable.open(directory) : RoundTable.begin(directory);
            play(rounds(roundTable).iterator(), roundTable, out);
            Report report = reportOf(roundTable);
            Files.write(directory.resolve("report.md"), report.lines());
            report.lines().forEach(out::println);
            out.flush();
            return report.passed() ? 0 : 1;
        } catch (ClusterException | IOException e) {
            commandLine().getErr().println("stanchion chaos: " + e.getMessage());
            return NOT_TRIED;
        } catch (ExecutionException e) {
            log.error("a round could not be run", e.getCause());
            return NOT_TRIED;
        }
    }

    private Stream<RoundPlan> rounds(RoundTable roundTable) throws IOException {
        List<Nemesis> able = new ArrayList<>(RoundMatrix.order(able(roundTable), seed));
        able.sort(Comparator.comparingLong(nemesis -> roundTable.roundsOf(nemesis.name()))); // stable: the order stays
        return switch (profile) {
            case CI -> RoundMatrix.GATE.stream().filter(round -> able.contains(round.nemesis()));
            case SOAK, LINKS -> RoundMatrix.cycle(able, seed, timeOr(6)).limit(able.size());
            case FT -> RoundMatrix.cycle(able, seed, timeOr(20)).limit(able.size());
            case LONG -> {
                long end = System.nanoTime() + timeOr(7200).toNanos();
                yield RoundMatrix.cycle(able, seed, Duration.ofSeconds(40))
                        .takeWhile(round -> System.nanoTime() - end < 0);
            }
            case ONE -> Stream.of(new RoundPlan(able.get(0), seed, timeOr(20), new ClusterVariant(tls, jvm)));
        };
    }

    private Duration timeOr(long defaultSeconds) {
        return Duration.ofSeconds(seconds > 0 ? seconds : defaultSeconds);
    }

    /** One round is under load at a time. The next one starts during its final phase, which is mostly waiting for client timeouts. */
    private void play(Iterator<RoundPlan> rounds, RoundTable roundTable, PrintWriter out)
            throws IOException, InterruptedException, ExecutionException {
        Queue<Future<Verdict>> running = new ArrayDeque<>();
        while (rounds.hasNext()) {
            Round round = newRound(rounds.next());
            FutureTask<Verdict> verdict = new FutureTask<>(round::execute);
            running.add(verdict);
            new Thread(verdict, "round").start();
            round.awaitEndOfLoad();
            while (!running.isEmpty() && running.element().isDone()) {
                record(running.remove().get(), roundTable, out);
            }
        }
        for (Future<Verdict> verdict : running) {
            record(verdict.get(), roundTable, out);
        }
    }

    private Round newRound(RoundPlan plan) throws IOException {
        Path roundDirectory =
                directory.resolve(plan.nemesis().name() + "-" + plan.seed()).toAbsolutePath();
        clear(roundDirectory);
        Files.createDirectories(roundDirectory);
        return new Round(
                new RoundSettings(plan, rate, profile.pauseMax(), Duration.ofSeconds(timeoutSeconds), roundDirectory));
    }

    private void record(Verdict verdict, RoundTable roundTable, PrintWriter out) throws IOException {
        RoundTotals roundTotals = verdict.totals();
        roundTable.add(roundTotals);
        out.println(verdict.settings().plan() + ": " + roundTotals.findings().size() + " findings in "
                + roundTotals.seconds() + " s");
        out.flush();
        if (!verdict.passed()) {
            failures.add(verdict);
        } else if (profile != Profile.ONE) {
            clear(verdict.settings().directory());
        }
        // After each round, so that an interrupted run leaves its findings.
        Files.write(directory.resolve("report.md"), reportOf(roundTable).interimLines());
    }

    private Report reportOf(RoundTable roundTable) {
        return new Report(roundTable.totals(), roundTable.skipped(), failures);
    }

    private static void clear(Path roundDirectory) throws IOException {
        if (Files.exists(roundDirectory)) {
            Directories.delete(roundDirectory);
        }
    }

    private List<Nemesis> able(RoundTable roundTable) throws IOException {
        List<Nemesis> wanted = switch (profile) {
            case CI -> RoundMatrix.GATE.stream().map(RoundPlan::nemesis).toList();
            case SOAK, LONG -> Nemeses.all();
            case FT -> Nemeses.ofFaultTolerance();
            case LINKS -> Nemeses.ofLinks();
            case ONE ->
                List.of(Nemeses.named(nemesisName)
                        .orElseThrow(() -> new ClusterException("there is no nemesis \"" + nemesisName + "\", only "
                                + Nemeses.all().stream().map(Nemesis::name).toList())));
        };
        List<Nemesis> able = new ArrayList<>();
        for (Nemesis nemesis : wanted) {
            Optional<String> obstacle = nemesis.skipReason();
            if (obstacle.isPresent()) {
                roundTable.skip(nemesis.name(), obstacle.get());
            } else {
                able.add(nemesis);
            }
        }
        if (able.isEmpty()) {
            throw new ClusterException("this machine can do none of it: " + roundTable.skipped());
        }
        return able;
    }

    private CommandLine commandLine() {
        if (spec == null) {
            throw new IllegalStateException("run through picocli");
        }
        return spec.commandLine();
    }
}
