package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.Nemeses;
import io.stanchion.chaos.nemesis.model.FaultLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VerdictTest {
    private static final RoundSettings ROUND = RoundSettings.standard(
            new RoundPlan(
                    Stream.of("kill-leader", "pause-leader", "kill-follower")
                            .map(name -> Nemeses.named(name).orElseThrow())
                            .toList(),
                    7,
                    Duration.ZERO,
                    ClusterVariant.PLAIN),
            Path.of("unused"));

    private static final History TWO_FAULTS =
            History.of(List.of(start(10, "kill-leader"), ack(11), ack(12), start(20, "pause-leader"), ack(21)));
    private static final History ALL_FAULTS =
            History.of(Stream.concat(TWO_FAULTS.events().stream(), Stream.of(start(30, "kill-follower")))
                    .toList());

    @Test
    void shouldCountTheLoadOfEachFault() {
        Verdict verdict = Verdict.of(ROUND, ALL_FAULTS, List.of(), true, "");

        assertThat(verdict.results())
                .extracting(result -> result.figure(Verdict.ACKNOWLEDGED))
                .containsExactly(2L, 1L, 0L);
        assertThat(verdict.remainder()).isEmpty();
    }

    @Test
    void shouldNameTheFaultOfAFindingAndTheCommandThatRepeatsItsRound() {
        Verdict verdict = Verdict.of(ROUND, ALL_FAULTS, List.of(finding(ack(21))), true, "");

        assertThat(outcomes(verdict))
                .containsExactly("kill-leader passed", "pause-leader failed", "kill-follower passed");
        assertThat(verdict.results().get(1).detail())
                .startsWith("lost-messages: one")
                .endsWith("chaos one kill-leader pause-leader kill-follower --seed 7 --time 0 --jvm quick");
    }

    @Test
    void shouldFailEachFaultThatTheEvidenceSpansAndAllFaultsWithoutEvidence() {
        assertThat(outcomes(Verdict.of(ROUND, ALL_FAULTS, List.of(finding(ack(1), ack(21))), true, "")))
                .containsExactly("kill-leader failed", "pause-leader failed", "kill-follower passed");
        assertThat(outcomes(Verdict.of(ROUND, ALL_FAULTS, List.of(finding()), true, "")))
                .containsExactly("kill-leader failed", "pause-leader failed", "kill-follower failed");
    }

    @Test
    void shouldPassNoFaultOfARoundThatEndedEarlyAndNotRepeatTheFailedOne() {
        Verdict verdict = Verdict.of(ROUND, TWO_FAULTS, List.of(finding(ack(21))), false, "");

        assertThat(outcomes(verdict)).containsExactly("pause-leader failed");
        assertThat(verdict.remainder().orElseThrow().plan().names()).containsExactly("kill-leader", "kill-follower");
    }

    @Test
    void shouldFailTheFirstFaultIfTheClusterDoesNotStart() {
        assertThat(outcomes(Verdict.of(ROUND, History.of(List.of()), List.of(finding()), false, "")))
                .containsExactly("kill-leader failed");
    }

    @Test
    void shouldReportWhatEachCheckerFoundFirst() {
        List<Finding> findings = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            findings.add(new Finding("replicas-agree", "sequence " + i, List.of()));
        }
        findings.add(new Finding("lost-messages", "one", List.of()));

        assertThat(Verdict.firstOfEachChecker(findings))
                .extracting(Finding::what)
                .containsExactly("sequence 0", "sequence 1", "sequence 2", "one");
    }

    private static List<String> outcomes(Verdict verdict) {
        return verdict.results().stream()
                .map(result -> result.name() + " " + result.outcome().label())
                .toList();
    }

    private static Finding finding(Event... evidence) {
        return new Finding("lost-messages", "one", List.of(evidence));
    }

    private static Event start(long nanos, String fault) {
        return Event.now("controller", Phase.INFO, Action.FAULT, 0).at(nanos).withNote(FaultLog.NEXT + fault);
    }

    private static Event ack(long nanos) {
        return Event.now("client", Phase.OK, Action.PUBLISH, 1).at(nanos);
    }
}
