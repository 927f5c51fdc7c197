package io.stanchion.chaos.profile;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.JvmProfile;
import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Nemesis;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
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
        subcommands = ReportCommand.class,
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Chaos implements Callable<Integer> {
    static final int NOT_TRIED = 2;

    /** What to run. */
    enum Profile {
        /** The fixed rounds of {@link RoundMatrix#GATE}. Tolerates a busy machine. */
        CI,
        /** All faults, or those whose names begin with one of the arguments. */
        ALL,
        /** One round with the named faults. */
        ONE;

        Duration pauseMax() {
            return RoundSettings.PAUSE_MAX.multipliedBy(this == CI ? 2 : 1);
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

    @Parameters(
            index = "1..*",
            paramLabel = "FAULT",
            description = "For profile one: the faults of the round. For profile all: beginnings of names.")
    private List<String> names = List.of();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Decides faults and workload; profile ci has fixed seeds.")
    private long seed = ThreadLocalRandom.current().nextLong(1, 1_000_000);

    @Option(
            names = "--time",
            paramLabel = "S",
            description = "Repeats each fault for this many seconds (default: once).")
    private long seconds;

    @Option(names = "--tls", description = "For profile one: mutual TLS between the nodes.")
    private boolean tls;

    @Option(
            names = "--jvm",
            paramLabel = "PROFILE",
            description = "For profile one: quick (the default), small or large.")
    private JvmProfile jvm = JvmProfile.QUICK;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Publishes per second while the CPUs keep up (default: ${DEFAULT-VALUE}).")
    private int rate = RoundSettings.PER_SECOND;

    @Option(
            names = "--ready-timeout",
            paramLabel = "S",
            description = "How many seconds a node may take to be ready (default: ${DEFAULT-VALUE}).")
    private long timeoutSeconds = RoundSettings.READY_MAX.toSeconds();

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Where histories and logs go (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("chaos-report");

    private final AtomicBoolean failed = new AtomicBoolean();

    @Override
    public Integer call() throws InterruptedException {
        List<RoundPlan> plans;
        try {
            plans = Rounds.possible(
                    plans(), skipped -> print(List.of(skipped.name() + " skipped: " + skipped.summary())));
        } catch (IllegalArgumentException e) {
            return refuse(String.valueOf(e.getMessage()));
        }
        if (plans.isEmpty()) {
            return refuse("this machine can inject none of these faults");
        }
        Rounds.play(plans.stream().map(this::settingsOf).toList(), this::onVerdict);
        print(List.of(failed.get() ? "FAILED" : "nothing found"));
        return failed.get() ? 1 : 0;
    }

    private List<RoundPlan> plans() {
        Duration time = Duration.ofSeconds(seconds);
        return switch (profile) {
            case CI -> RoundMatrix.GATE;
            case ALL -> RoundMatrix.rounds(matching(), seed, time);
            case ONE -> List.of(new RoundPlan(named(), seed, time, new ClusterVariant(tls, jvm)));
        };
    }

    private List<Nemesis> matching() {
        List<Nemesis> matching = Nemeses.all().stream()
                .filter(nemesis -> names.isEmpty() || names.stream().anyMatch(nemesis.name()::startsWith))
                .toList();
        if (matching.isEmpty()) {
            throw unknown(names.get(0));
        }
        return matching;
    }

    private List<Nemesis> named() {
        if (names.isEmpty()) {
            throw unknown("");
        }
        return names.stream()
                .map(name -> Nemeses.named(name).orElseThrow(() -> unknown(name)))
                .toList();
    }

    private static IllegalArgumentException unknown(String name) {
        return new IllegalArgumentException("there is no fault \"" + name + "\", only "
                + Nemeses.all().stream().map(Nemesis::name).toList());
    }

    private RoundSettings settingsOf(RoundPlan plan) {
        return new RoundSettings(
                plan, rate, profile.pauseMax(), Duration.ofSeconds(timeoutSeconds), Map.of(), directory);
    }

    private void onVerdict(Verdict verdict) {
        print(verdict.lines());
        if (!verdict.findings().isEmpty()) {
            failed.set(true);
        }
        if (profile != Profile.ONE) {
            verdict.deleteFilesIfPassed();
        }
    }

    private synchronized void print(List<String> lines) {
        PrintWriter out = commandLine().getOut();
        lines.forEach(out::println);
        out.flush();
    }

    private int refuse(String reason) {
        commandLine().getErr().println("stanchion chaos: " + reason);
        return NOT_TRIED;
    }

    private CommandLine commandLine() {
        if (spec == null) {
            throw new IllegalStateException("run through picocli");
        }
        return spec.commandLine();
    }
}
