package io.stanchion.chaos.mutant;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.profile.RoundPlan;
import io.stanchion.chaos.profile.RoundSettings;
import io.stanchion.chaos.profile.Rounds;
import io.stanchion.chaos.profile.Verdict;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.run.SoakResult;
import io.stanchion.testkit.run.SoakResult.Kind;
import io.stanchion.testkit.run.SoakResult.Outcome;
import io.stanchion.testkit.run.SoakRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the fault injection itself: it must find a bug that was planted in the server, and name the guarantee that the
 * bug breaks.
 */
@InSuite(Suite.SOAK)
class MutantIT {
    private static final long SEED = 1;
    private static final Path HISTORIES = Path.of("target", "chaos-report", "mutants");

    /**
     * Findings that a busy machine can cause without any bug, so they do not count. "Not ready" does count if the node distrusts its data, or
     * misses entries: a busy machine does not cause that.
     */
    private static final Pattern SLOW =
            Pattern.compile("not ready after(?!.*(can't be trusted|entr(y|ies) behind))|still ran|did not end within");

    private static final Pattern MISFIT = Pattern.compile(
            "NoSuch(Method|Field)|NoClassDefFound|IllegalAccess|ClassCast|VerifyError|IncompatibleClassChange");

    private final SoakRun run = SoakRun.current();

    /** With {@code -Dmutant=NAME,NAME} those, otherwise all. */
    private static Stream<Mutant> chosen() {
        String names = System.getProperty("mutant", "");
        return names.isEmpty()
                ? Stream.of(Mutant.values())
                : Stream.of(names.split(",", -1)).map(Mutant::valueOf);
    }

    @TestFactory
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    Stream<DynamicTest> shouldBeFoundOut() throws IOException, InterruptedException {
        List<String> due = run.due(
                Kind.MUTANTS, chosen().map(Mutant::name).map(SoakRun.Unit::of).toList());
        Map<RoundSettings, Mutant> rounds = new LinkedHashMap<>();
        for (Mutant mutant : due.stream().map(Mutant::valueOf).toList()) {
            Nemesis nemesis = Nemeses.named(mutant.nemesis).orElseThrow();
            Optional<String> skipReason = nemesis.skipReason();
            if (skipReason.isPresent()) {
                run.record(SoakResult.skipped(Kind.MUTANTS, mutant.name(), skipReason.get()));
            } else {
                rounds.put(roundOf(mutant, nemesis), mutant);
            }
        }
        Rounds.play(
                List.copyOf(rounds.keySet()), verdict -> run.record(judge(rounds.get(verdict.settings()), verdict)));
        return due.stream().map(name -> run.asTest(Kind.MUTANTS, name));
    }

    private static RoundSettings roundOf(Mutant mutant, Nemesis nemesis) throws IOException {
        Path directory =
                Files.createDirectories(HISTORIES.resolve(mutant.name()).toAbsolutePath());
        String options = System.getenv().getOrDefault("STANCHION_JAVA_OPTS", "") + " "
                + AgentJar.optionFor(directory, mutant.className, mutant.classFile());
        return new RoundSettings(
                new RoundPlan(List.of(nemesis), SEED, Duration.ofSeconds(mutant.seconds), ClusterVariant.PLAIN),
                mutant.rate,
                RoundSettings.PAUSE_MAX,
                Duration.ofSeconds(mutant.timeoutSeconds()),
                Map.of("STANCHION_JAVA_OPTS", options),
                directory);
    }

    private static SoakResult judge(Mutant mutant, Verdict verdict) {
        Path directory = verdict.settings().directory();
        Optional<String> misfit = misfitIn(directory);
        Optional<String> found = verdict.findings().stream()
                .filter(finding -> finding.checker().matches(mutant.checkers)
                        && !SLOW.matcher(finding.what()).find())
                .map(finding -> finding.checker() + ": " + finding.what())
                .findFirst();
        if (misfit.isEmpty() && found.isPresent()) {
            Directories.tryDelete(verdict.settings().parent());
            return new SoakResult(
                    Kind.MUTANTS, mutant.name(), Outcome.PASSED, Map.of(), found.get() + "\n" + verdict.times());
        }
        String detail = String.join(
                "\n",
                misfit.map(line -> "the mutation does not fit the code: " + line)
                        .orElse("no finding of " + mutant.checkers),
                "Repeat: mvn verify -Dtest=none -Dit.test=MutantIT -Dmutant=" + mutant.name(),
                "Histories and logs: " + directory,
                verdict.results().get(0).detail());
        return new SoakResult(Kind.MUTANTS, mutant.name(), Outcome.FAILED, Map.of(), detail);
    }

    /** A server that fails because its mutation does not fit any more is found, too, and shows nothing. */
    private static Optional<String> misfitIn(Path directory) {
        return Directories.files(directory).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .flatMap(MutantIT::linesOf)
                .filter(MISFIT.asPredicate())
                .findFirst();
    }

    private static Stream<String> linesOf(Path log) {
        try {
            return Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
