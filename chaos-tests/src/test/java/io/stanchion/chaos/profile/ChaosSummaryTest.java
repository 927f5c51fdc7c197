package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.cluster.ClusterVariant;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ChaosSummaryTest {
    @TempDir
    private Path directory;

    @Test
    void shouldWriteOneReportOverTheRoundsOfSeveralRuns() throws Exception {
        for (int run = 1; run <= 2; run++) {
            RoundTable roundTable = RoundTable.begin(directory.resolve("run" + run));
            roundTable.add(new RoundTotals(
                    "kill-leader",
                    run,
                    ClusterVariant.PLAIN,
                    60,
                    true,
                    100,
                    99,
                    1,
                    0,
                    List.of(100L, 100L, 100L),
                    4,
                    40,
                    List.of(800L),
                    List.of()));
        }
        Path report = directory.resolve("sum.md");
        int status = new CommandLine(new Chaos())
                .execute(
                        "sum",
                        "--to",
                        report.toString(),
                        directory.resolve("run1").toString(),
                        directory.resolve("run2").toString());
        assertThat(status).isZero();
        assertThat(Files.readString(report)).contains("| rounds | 2 |", "| published | 200 |", " processors, ");
    }
}
