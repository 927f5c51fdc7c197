package io.stanchion.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The heavy workloads and the sizing run, at a tiny size. */
@InSuite(Suite.OPERATIONS)
class BenchIT {
    @Test
    void shouldRunEveryWorkload() {
        String output = bench("workload", "--count", "4", "--size", "1024", "--warm-up", "0", "--seconds", "1");

        for (Workload workload : Workload.values()) {
            assertThat(output).contains(workload + ": " + workload.describe(4));
        }
    }

    @Test
    void shouldFindEveryAcknowledgedMessageAfterASizingRun(@TempDir Path report) {
        String output = bench(
                "sizing",
                "--stored",
                "20MB",
                "--channels",
                "20",
                "--seconds",
                "10",
                "--rate",
                "500",
                "--report",
                report.toString());

        assertThat(output).contains("has caught up", "20 of 20 channels", " 0 missing, 0 corrupt");
        assertThat(report.resolve("summary.txt")).content().endsWith("PASSED\n");
        assertThat(report.resolve("samples.csv"))
                .content()
                .startsWith("seconds,phase,")
                .contains(",rebuild,");
        assertThat(report.resolve("plot.svg")).content().contains("<polyline").doesNotContain("NaN");
    }

    private static String bench(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        int status = new CommandLine(new Bench()).setOut(out).setErr(out).execute(arguments);
        assertThat(status).as(output.toString()).isZero();
        return output.toString();
    }
}
