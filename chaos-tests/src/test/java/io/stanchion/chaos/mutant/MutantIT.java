package io.stanchion.chaos.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.Installation;
import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the fault injection itself: it must find a bug that was planted in the server, and name the guarantee that the
 * bug breaks.
 */
@Soak
class MutantIT {
    private static final String SEED = "1";
    private static final long LIMIT_SECONDS = 400;

    /**
     * Findings that a busy machine can cause without any bug, so they do not count. "Not ready" does count if the node distrusts its data, or
     * misses entries: a busy machine does not cause that.
     */
    private static final String SLOW =
            "(not ready after(?!.*(can't be trusted|entr(y|ies) behind))|still ran|did not end within)";

    private static final Pattern MISFIT =
            Pattern.compile("NoSuch(Method|Field)|IllegalAccess|ClassCast|VerifyError|IncompatibleClassChange");

    @TempDir
    private Path directory;

    /** With {@code -Dmutant=NAME} that one, otherwise all. */
    static List<Mutant> chosen() {
        String name = System.getProperty("mutant", "");
        return name.isEmpty() ? List.of(Mutant.values()) : List.of(Mutant.valueOf(name));
    }

    @ParameterizedTest
    @MethodSource("chosen")
    @Timeout(LIMIT_SECONDS + 60)
    void shouldBeFoundOut(Mutant mutant) throws Exception {
        Nemesis nemesis = Nemeses.named(mutant.nemesis).orElseThrow();
        nemesis.skipReason().ifPresent(Assumptions::abort);
        Path report = directory.resolve("report");
        ProcessBuilder suite = new ProcessBuilder(List.of(
                Installation.launcher().toString(),
                "chaos",
                "one",
                mutant.nemesis,
                "--seed",
                SEED,
                "--time",
                String.valueOf(mutant.seconds),
                "--rate",
                String.valueOf(mutant.rate),
                "--ready-timeout",
                String.valueOf(mutant.timeoutSeconds()),
                "--report",
                report.toString()));
        suite.environment()
                .put(
                        "STANCHION_JAVA_OPTS",
                        System.getenv().getOrDefault("STANCHION_JAVA_OPTS", "") + " "
                                + AgentJar.optionFor(directory, mutant.className, mutant.classFile()));
        String output;
        try (ChildProcess chaos = new ChildProcess(suite)) {
            output = chaos.awaitExit(1, Duration.ofSeconds(LIMIT_SECONDS));
        }
        assertThat(report.resolve("report.md")).as(output).exists();
        assertThat(brokenTools(report))
                .as("what the mutation itself could not do")
                .isEmpty();
        assertThat(Files.readString(report.resolve("report.md")))
                .as(output)
                .containsPattern("(?m)^\\*\\*(" + mutant.checkers + ")\\*\\*: (?!.*" + SLOW + ")");
    }

    /** A server that fails because its mutation does not fit any more is found, too, and shows nothing. */
    private static List<String> brokenTools(Path report) throws IOException {
        try (Stream<Path> files = Files.walk(report)) {
            List<String> found = new ArrayList<>();
            for (Path log :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                try (Stream<String> lines = Files.lines(log)) {
                    lines.filter(MISFIT.asPredicate()).forEach(found::add);
                }
            }
            return found;
        }
    }
}
