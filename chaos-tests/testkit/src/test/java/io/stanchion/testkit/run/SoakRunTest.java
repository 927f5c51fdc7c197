package io.stanchion.testkit.run;

import static io.stanchion.testkit.run.SoakResult.Kind.FAULTS;
import static io.stanchion.testkit.run.SoakResult.Kind.SEEDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.run.SoakResult.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class SoakRunTest {
    private static final List<SoakRun.Unit> UNITS =
            List.of(new SoakRun.Unit(List.of("a", "b"), 2), SoakRun.Unit.of("c"), SoakRun.Unit.of("d"));

    /** Only the launcher of this test sets it. */
    private static final ThreadLocal<Boolean> FAILS = ThreadLocal.withInitial(() -> false);

    @TempDir
    Path directory;

    @SeededTest
    void shouldServeAsARandomizedSample(long seed) {
        assertThat(FAILS.get()).as("seed " + seed).isFalse();
    }

    @Test
    void shouldResumeWithTheCasesThatHaveNeitherPassedNorFailed() {
        SoakRun first = run("one", Shard.WHOLE);
        first.record(result("a", Outcome.PASSED));
        first.record(result("b", Outcome.FAILED));
        first.record(result("c", Outcome.SKIPPED));

        assertThat(run("one", Shard.WHOLE).due(FAULTS, UNITS)).containsExactly("c", "d");
        assertThat(run("another", Shard.WHOLE).due(FAULTS, UNITS)).containsExactly("a", "b", "c", "d");
    }

    @Test
    void shouldKeepAUnitInOneShardAndNotMoveCasesWhenOthersAreDone() {
        assertThat(run("one", new Shard(1, 2)).due(FAULTS, UNITS)).containsExactly("a", "b");
        run("one", new Shard(1, 2)).record(result("a", Outcome.PASSED));

        assertThat(run("one", new Shard(2, 2)).due(FAULTS, UNITS)).containsExactly("c", "d");
        assertThat(records("one").plan(FAULTS, Shard.WHOLE)).contains(List.of("a", "b", "c", "d"));
    }

    @Test
    void shouldKeepAFailureWhenOtherRecordsAreCopiedOverIt() throws IOException {
        records("one").add(result("a", Outcome.FAILED));
        records("one").add(result("b", Outcome.SKIPPED));
        records("two").add(result("a", Outcome.PASSED));
        records("two").add(result("b", Outcome.PASSED));

        try (Stream<Path> files = Files.list(directory.resolve("two/faults"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        directory.resolve("one/faults").resolve(file.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }

        assertThat(records("one").results(FAULTS))
                .containsExactly(result("a", Outcome.FAILED), result("b", Outcome.PASSED));
    }

    @Test
    void shouldRefuseToContinueABuildWhoseSourcesHaveChanged() {
        Path revisions = directory.resolve("build/revisions");
        SoakRun.requireUnchanged(revisions, "one");
        SoakRun.requireUnchanged(revisions, "one");

        assertThatThrownBy(() -> SoakRun.requireUnchanged(revisions, "two")).hasMessageContaining("have changed");
    }

    @Test
    void shouldRunOnlyTheRandomizedMethodsOfAClassAndOnlyOnce() throws IOException {
        assertThat(launch()).isPositive();
        assertThat(records("one").results(SEEDS))
                .singleElement()
                .extracting(SoakResult::outcome)
                .isEqualTo(Outcome.PASSED);

        assertThat(launch()).isZero();
    }

    @Test
    void shouldRecordTheSeedOfAFailureAndNotRunItsClassAgain() throws IOException {
        FAILS.set(true);
        try {
            assertThat(launch()).isPositive();
        } finally {
            FAILS.remove();
        }

        assertThat(launch()).isZero();
        SoakResult result = records("one").find(SEEDS, getClass().getName()).orElseThrow();
        assertThat(result.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(result.summary()).contains("mvn test -Dtest=SoakRunTest -Dseed=");
    }

    /** Runs this class as the soak would, and returns the number of tests. */
    private long launch() throws IOException {
        Path source = directory.resolve("checkout/module/src/test/java/io/stanchion/testkit/run/SoakRunTest.java");
        Files.createDirectories(source.getParent());
        Files.writeString(source, "@SeededTest");
        SoakTests soak = new SoakTests(run("one", Shard.WHOLE), RandomizedTests.in(directory.resolve("checkout")));
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        PostDiscoveryFilter filter = test -> FilterResult.includedIf(soak.includes(test));
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .enableLauncherSessionListenerAutoRegistration(false)
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .addPostDiscoveryFilters(filter)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(getClass()))
                                .build(),
                        soak,
                        summary);
        return summary.getSummary().getTestsStartedCount();
    }

    private SoakRecords records(String revision) {
        return new SoakRecords(directory.resolve(revision));
    }

    private SoakRun run(String revision, Shard shard) {
        return new SoakRun(records(revision), shard);
    }

    private static SoakResult result(String name, Outcome outcome) {
        return new SoakResult(FAULTS, name, outcome, Map.of("seconds", 7L), "first line\n\nlast line");
    }
}
