package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.testkit.run.Shard;
import io.stanchion.testkit.run.SoakRecords;
import io.stanchion.testkit.run.SoakResult;
import io.stanchion.testkit.run.SoakResult.Kind;
import io.stanchion.testkit.run.SoakResult.Outcome;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SoakReportTest {
    private static final List<String> FAULTS =
            Nemeses.all().stream().map(Nemesis::name).toList();

    @TempDir
    Path directory;

    @Test
    void shouldPassIfEveryPlannedCaseHasPassed() {
        passAll();

        assertThat(report(Shard.WHOLE).passed()).isTrue();
        assertThat(page()).contains("**Everything has passed** with commit abc.", "| killed nodes | 5 of 5 | 50 |");
    }

    @Test
    void shouldNotPassWithoutRecords() {
        assertThat(report(Shard.WHOLE).passed()).isFalse();
        assertThat(page()).contains("INCOMPLETE", "Missing faults: no run has reached them");
    }

    @Test
    void shouldMissACaseOnlyInItsShardAndInTheWhole() {
        passAll();
        Shard first = new Shard(1, 2);
        for (Kind kind : Kind.values()) {
            records().addPlan(kind, first, List.of());
        }
        records().addPlan(Kind.MUTANTS, Shard.WHOLE, List.of("NO_FSYNC"));

        assertThat(report(first).passed()).isTrue();
        assertThat(report(Shard.WHOLE).passed()).isFalse();
        assertThat(page()).contains("INCOMPLETE", "- Missing mutants: NO_FSYNC");
    }

    @Test
    void shouldNameAFailureWithItsCommand() {
        passAll();
        add(Kind.FAULTS, "kill-all", Outcome.FAILED, "lost-messages: one\n    history\nRepeat: chaos one kill-all");

        assertThat(report(Shard.WHOLE).passed()).isFalse();
        assertThat(page())
                .contains("FAILED", "- **kill-all** failed: lost-messages: one. Repeat: `chaos one kill-all`");
    }

    @Test
    void shouldSayWhatWasSkipped() {
        passAll();
        add(Kind.MUTANTS, "NO_FSYNC", Outcome.SKIPPED, "needs root");

        assertThat(report(Shard.WHOLE).passed()).isTrue();
        assertThat(page()).contains("SKIPPED 1", "- Skipped mutants: NO_FSYNC. First reason: needs root");
    }

    @Test
    void shouldFitOnTwoScreensIfEverythingGoesWrong() {
        records().addMachine("a machine");
        for (Kind kind : Kind.values()) {
            records().addPlan(kind, Shard.WHOLE, List.of("missing"));
            add(kind, "skipped", Outcome.SKIPPED, "needs root");
            FAULTS.forEach(name -> add(kind, name, Outcome.FAILED, "a finding"));
        }

        assertThat(report(Shard.WHOLE).lines()).hasSizeLessThanOrEqualTo(80);
    }

    private void passAll() {
        for (Kind kind : Kind.values()) {
            List<String> names = kind == Kind.FAULTS ? FAULTS : List.of("one");
            records().addPlan(kind, Shard.WHOLE, names);
            names.forEach(name -> add(kind, name, Outcome.PASSED, ""));
        }
    }

    private void add(Kind kind, String name, Outcome outcome, String detail) {
        records().add(new SoakResult(kind, name, outcome, Map.of(Verdict.ACKNOWLEDGED, 10L), detail));
    }

    private SoakRecords records() {
        return new SoakRecords(directory.resolve("abc"));
    }

    private SoakReport report(Shard shard) {
        return new SoakReport(records(), shard);
    }

    private String page() {
        return String.join("\n", report(Shard.WHOLE).lines());
    }
}
