package io.stanchion.testkit.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.stanchion.testkit.SeededTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs a sample test class in a launcher of its own. */
class ReportingTest {
    static class Sample {
        @Test
        void skips() {
            Assumptions.abort("needs\n root");
        }

        @SeededTest(regressions = 42)
        void fails(long seed) {
            throw new IllegalStateException("got " + seed);
        }
    }

    @Test
    void shouldLogTheReasonOfASkippedTestAndTheTimeOfItsClass(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("new/build.log");
        runSample(new BuildLog(file.toString(), "testkit"));
        assertThat(Files.readAllLines(file))
                .satisfiesExactly(
                        line -> assertThat(line).isEqualTo("skip\tSample\tneeds root"),
                        line -> assertThat(line).startsWith("time\ttestkit\tSample\tPT"));
    }

    @Test
    void shouldRunRegressionsFirstAndSayHowToRepeatAFailure() {
        long seed = Long.getLong("seed", 42);
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        runSample(listener);
        assertThat(listener.getSummary().getFailures().get(0).getException())
                .hasMessageContaining("mvn test -Dtest=Sample -Dseed=" + seed)
                .hasRootCauseMessage("got " + seed);
    }

    private static void runSample(TestExecutionListener listener) {
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(Sample.class))
                                .build(),
                        listener);
    }
}
