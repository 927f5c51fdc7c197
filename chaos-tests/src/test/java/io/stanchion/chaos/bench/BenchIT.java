package io.stanchion.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.bench.load.LoadCluster;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The workloads and the sizing run, at a tiny size. */
@InSuite(Suite.OPERATIONS)
class BenchIT {
    private static final EnumSet<Workload> STREAMING = EnumSet.range(Workload.FILL, Workload.OVERLOAD);

    @Test
    void shouldRunEveryWorkloadOfPlainNatsMqttAndJetStream() throws Exception {
        WorkloadRun.Settings settings = new WorkloadRun.Settings(4, 128, Duration.ZERO, Duration.ofSeconds(1));
        Path directory = ProcessCluster.newDirectory("stanchion-bench-");
        // They share one cluster to save time. Only the last one kills a node.
        try (LoadCluster cluster = LoadCluster.start(directory, directory, 0, Workload.MQTT.nodeSettings())) {
            for (Workload workload : EnumSet.complementOf(STREAMING)) {
                assertThat(cluster.errors()).as("before " + workload).isEmpty();
                StringWriter output = new StringWriter();

                new WorkloadRun(cluster, settings, new BenchTable(new PrintWriter(output))).run(workload);

                assertThat(output.toString())
                        .as(workload.toString())
                        .contains(" /s")
                        .doesNotContain("NaN", "Infinity", "JetStream refused");
            }
        }
    }

    @Test
    void shouldRunEveryWorkloadOfStreaming() {
        for (Workload workload : STREAMING) {
            String output = bench(
                    "workload",
                    workload.toString(),
                    "--count",
                    "4",
                    "--size",
                    "1024",
                    "--warm-up",
                    "0",
                    "--seconds",
                    "1");

            assertThat(output).contains(workload + ": " + workload.describe(4));
        }
    }

    @Test
    void shouldReplayEveryMessageAfterATieredRun(@TempDir Path objects) {
        String output =
                bench("tiered", "--stored=40MB", "--local=4MB", "--baseline=4MB", "--rest=0", "--url=" + objects);

        assertThat(output).contains("replayed every message").doesNotContain("NaN", "Infinity");
        assertThat(objects).isNotEmptyDirectory();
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
