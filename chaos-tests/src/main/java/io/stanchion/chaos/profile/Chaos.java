package io.stanchion.chaos.profile;

import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.Folders;
import io.stanchion.chaos.cluster.JvmProfile;
import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.Nemesis;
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

/** {@code stanchion chaos}. Exit status 0: nothing found; 1: something was; 2: it could not be tried. */
@Command(
        name = "chaos",
        description = "Breaks a cluster of real processes on this machine under load, and judges what clients saw and"
                + " what is on the disks.",
        subcommands = ChaosSum.class,
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Chaos implements Callable<Integer> {
    private static final Logger log = LoggerFactory.getLogger(Chaos.class);
    private static final int NOT_TRIED = 2;

    /** What to run. */
    enum Profile {
        /** The fixed rounds of {@link Matrix#GATE}. Tolerates a busy machine. */
        CI,
        /** One round of each nemesis. */
        SOAK,
        /** All nemeses, repeatedly, until the time is over. Continues an earlier run in the same directory. */
        LONG,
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
            description = "Seconds of each round (soak: 6, one: 20), or of the whole run (long: 7200).")
    private long seconds;

    @Option(names = "--tls", description = "For profile one: mutual TLS between the nodes.")
    private boolean tls;

    @Option(names = "--jvm", paramLabel = "PROFILE", description = "For profile one: small (the default) or large.")
    private JvmProfile jvm = JvmProfile.SMALL;

    @Option(names = "--rate", paramLabel = "N", description = "Publishes per second (default: ${DEFAULT-VALUE}).")
    private int rate = 300;

    @Option(
            names = "--patience",
            paramLabel = "S",
            description = "How many seconds a node may take to be ready (default: ${DEFAULT-VALUE}).")
    private long patienceSeconds = 120;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Where the report goes, and what belongs to failures.")
    private Path folder = Path.of("chaos-report");

    private final List<Verdict> failures = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = commandLine().getOut();
        try {
            Ledger ledger = profile == Profile.LONG ? Ledger.open(folder) : Ledger.begin(folder);
            play(rounds(ledger).iterator(), ledger, out);
            Report report = reportOf(ledger);
            Files.write(folder.resolve("report.md"), report.lines());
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

    private Stream<RoundPlan> rounds(Ledger ledger) throws IOException {
        List<Nemesis> able = new ArrayList<>(Matrix.order(able(ledger), seed));
        able.sort(Comparator.comparingLong(nemesis -> ledger.roundsOf(nemesis.name()))); // stable: the order stays
        return switch (profile) {
            case CI -> Matrix.GATE.stream().filter(round -> able.contains(round.nemesis()));
            case SOAK -> Matrix.cycle(able, seed, timeOr(6)).limit(able.size());
            case LONG -> {
                long end = System.nanoTime() + timeOr(7200).toNanos();
                yield Matrix.cycle(able, seed, Duration.ofSeconds(40)).takeWhile(round -> System.nanoTime() - end < 0);
            }
            case ONE -> Stream.of(new RoundPlan(able.get(0), seed, timeOr(20), new ClusterVariant(tls, jvm)));
        };
    }

    private Duration timeOr(long defaultSeconds) {
        return Duration.ofSeconds(seconds > 0 ? seconds : defaultSeconds);
    }

    /** One round is under load at a time. The next one starts during its final phase, which is mostly waiting for client timeouts. */
    private void play(Iterator<RoundPlan> rounds, Ledger ledger, PrintWriter out)
            throws IOException, InterruptedException, ExecutionException {
        Queue<Future<Verdict>> running = new ArrayDeque<>();
        while (rounds.hasNext()) {
            Round round = newRound(rounds.next());
            FutureTask<Verdict> verdict = new FutureTask<>(round::play);
            running.add(verdict);
            new Thread(verdict, "round").start();
            round.awaitEndOfLoad();
            while (!running.isEmpty() && running.element().isDone()) {
                record(running.remove().get(), ledger, out);
            }
        }
        for (Future<Verdict> verdict : running) {
            record(verdict.get(), ledger, out);
        }
    }

    private Round newRound(RoundPlan plan) throws IOException {
        Path roundFolder =
                folder.resolve(plan.nemesis().name() + "-" + plan.seed()).toAbsolutePath();
        clear(roundFolder);
        Files.createDirectories(roundFolder);
        return new Round(
                new RoundSettings(plan, rate, profile.pauseMax(), Duration.ofSeconds(patienceSeconds), roundFolder));
    }

    private void record(Verdict verdict, Ledger ledger, PrintWriter out) throws IOException {
        Tally tally = verdict.tally();
        ledger.add(tally);
        out.println(
                verdict.settings().plan() + ": " + tally.findings().size() + " findings in " + tally.seconds() + " s");
        out.flush();
        if (!verdict.passed()) {
            failures.add(verdict);
        } else if (profile != Profile.ONE) {
            clear(verdict.settings().folder());
        }
        // After each round, so that an interrupted run leaves its findings.
        Files.write(folder.resolve("report.md"), reportOf(ledger).interimLines());
    }

    private Report reportOf(Ledger ledger) {
        return new Report(ledger.tallies(), ledger.skipped(), failures);
    }

    private static void clear(Path roundFolder) throws IOException {
        if (Files.exists(roundFolder)) {
            Folders.delete(roundFolder);
        }
    }

    private List<Nemesis> able(Ledger ledger) throws IOException {
        List<Nemesis> wanted = switch (profile) {
            case CI -> Matrix.GATE.stream().map(RoundPlan::nemesis).toList();
            case SOAK, LONG -> Nemeses.all();
            case ONE ->
                List.of(Nemeses.named(nemesisName)
                        .orElseThrow(() -> new ClusterException("there is no nemesis \"" + nemesisName + "\", only "
                                + Nemeses.all().stream().map(Nemesis::name).toList())));
        };
        List<Nemesis> able = new ArrayList<>();
        for (Nemesis nemesis : wanted) {
            Optional<String> obstacle = nemesis.obstacle();
            if (obstacle.isPresent()) {
                ledger.skip(nemesis.name(), obstacle.get());
            } else {
                able.add(nemesis);
            }
        }
        if (able.isEmpty()) {
            throw new ClusterException("this machine can do none of it: " + ledger.skipped());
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
