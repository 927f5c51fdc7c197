package io.stanchion.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * A property that must hold for any bytes. The gate checks it for the seeds and for the regression inputs in {@code
 * src/test/resources/fuzz/<class>}. The soak also searches for new inputs with Jazzer, for {@code -Dfuzz.seconds}.
 *
 * <p>Jazzer runs in a JVM of its own, so its agent instruments no other test.
 */
public abstract class FuzzTarget {
    private static final long SECONDS = Long.getLong("fuzz.seconds", 0);

    /** An input that takes longer is a finding. */
    private static final int INPUT_SECONDS_MAX = 30;

    private final String name = getClass().getSimpleName();
    private final Path regressions = Path.of("src", "test", "resources", "fuzz", name);

    /**
     * Throws if the property does not hold for this input.
     *
     * @param scratch a directory for files; it still has those of earlier inputs
     */
    protected abstract void check(byte[] input, Path scratch) throws Exception;

    /** Valid inputs, from which the search starts. */
    protected abstract List<byte[]> seeds() throws Exception;

    /** Each character is one byte. */
    protected static List<byte[]> bytesOf(String... texts) {
        return Stream.of(texts).map(text -> text.getBytes(ISO_8859_1)).toList();
    }

    @Test
    void shouldHoldForTheSeeds(@TempDir Path scratch) throws Exception {
        for (byte[] seed : seeds()) {
            check(seed, scratch);
        }
    }

    @Test
    void shouldHoldForTheRegressionInputs(@TempDir Path scratch) throws IOException {
        for (Path file : regressionFiles()) {
            assertDoesNotThrow(() -> check(Files.readAllBytes(file), scratch), file.toString());
        }
    }

    /** Has no test without {@code -Dfuzz.seconds}. */
    @TestFactory
    Stream<DynamicTest> shouldHoldForTheInputsThatTheFuzzerFinds(@TempDir Path scratch) {
        return SECONDS > 0 ? Stream.of(DynamicTest.dynamicTest(SECONDS + " s", () -> search(scratch))) : Stream.empty();
    }

    private void search(Path scratch) throws Exception {
        Path results = Path.of("target", "fuzz", name).toAbsolutePath();
        Path corpus = Files.createDirectories(results.resolve("corpus"));
        int number = 0;
        for (byte[] seed : seeds()) {
            Files.write(corpus.resolve("seed-" + number++), seed);
        }
        for (Path file : regressionFiles()) {
            Files.write(corpus.resolve(file.getFileName()), Files.readAllBytes(file));
        }
        try (ChildProcess jazzer = new ChildProcess(jazzer(results, corpus, scratch))) {
            Duration timeout = Duration.ofSeconds(SECONDS + INPUT_SECONDS_MAX).plus(Timeouts.TIMEOUT.multipliedBy(2));
            Files.writeString(results.resolve("jazzer.log"), jazzer.awaitExit(0, timeout));
        } catch (AssertionError e) {
            throw new AssertionError("the fuzzer failed; its inputs are in " + results + "\n" + e.getMessage(), e);
        }
    }

    private ProcessBuilder jazzer(Path results, Path corpus, Path scratch) {
        // That package is mostly generated, and slow to instrument.
        String excluded = getClass().getPackageName().equals("io.stanchion.proto") ? "" : "io.stanchion.proto.**";
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dfuzz.target=" + getClass().getName(),
                "-Dfuzz.scratch=" + scratch,
                "-Dfuzz.corpus=" + corpus,
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + Driver.class.getName(),
                "--instrumentation_includes=io.stanchion.**",
                "--instrumentation_excludes=" + excluded,
                "--custom_hook_includes=io.stanchion.**",
                "--custom_hook_excludes=" + excluded,
                // A configuration may include any file.
                "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.FilePathTraversal",
                "--reproducer_path=" + scratch,
                "-artifact_prefix=" + results + File.separator,
                "-max_total_time=" + SECONDS,
                "-timeout=" + INPUT_SECONDS_MAX,
                "-close_fd_mask=1", // the log of the product
                "-verbosity=0",
                "-print_final_stats=1",
                corpus.toString());
    }

    private List<Path> regressionFiles() throws IOException {
        if (!Files.isDirectory(regressions)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(regressions)) {
            return files.sorted().toList();
        }
    }

    /** The entry point for Jazzer. */
    public static final class Driver {
        private static final FuzzTarget TARGET = newTarget(System.getProperty("fuzz.target"));
        private static final Path SCRATCH = Path.of(System.getProperty("fuzz.scratch"));

        private Driver() {}

        private static FuzzTarget newTarget(String className) {
            try {
                Constructor<? extends FuzzTarget> constructor =
                        Class.forName(className).asSubclass(FuzzTarget.class).getDeclaredConstructor();
                constructor.setAccessible(true);
                return constructor.newInstance();
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("not a fuzz target: " + className, e);
            }
        }

        /** Loads and instruments most classes before the time for fuzzing begins. It reads the seeds, because instrumented code generates them slowly. */
        public static void fuzzerInitialize() throws Exception {
            try (DirectoryStream<Path> seeds =
                    Files.newDirectoryStream(Path.of(System.getProperty("fuzz.corpus")), "seed-*")) {
                for (Path seed : seeds) {
                    TARGET.check(Files.readAllBytes(seed), SCRATCH);
                }
            }
        }

        public static void fuzzerTestOneInput(byte[] input) throws Exception {
            TARGET.check(input, SCRATCH);
        }
    }
}
