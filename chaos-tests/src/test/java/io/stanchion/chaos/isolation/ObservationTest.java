package io.stanchion.chaos.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.checker.input.Stalls;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Stall;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObservationTest {
    private static final long SECOND = 1_000_000_000;
    private static final String TIMEOUT = "timeout: waited 6000 ms for pull";
    private static final String ELECTION = "elections: 1";
    private static final String LOSS = "message 7 is lost";

    private final Observation observation = new Observation(
            10 * SECOND,
            List.of(
                    new Observation.Wait("connect", 10 * SECOND, 15 * SECOND - 1),
                    new Observation.Wait("pull", 10 * SECOND, 16 * SECOND)),
            List.of(LOSS),
            1);

    @Test
    void shouldExcuseNothingByCpuStarvation() {
        Stall starvation = new Stall(0, 20 * SECOND, 19 * SECOND);

        assertThat(observation.violations(ofMachine(starvation))).containsExactly(LOSS, TIMEOUT, ELECTION);
    }

    @Test
    void shouldExcuseNothingByAStandstillOfTheTestProcessAlone() {
        Stalls stalls = Stalls.of(History.of(List.of(standstill(11, 15).toEvent(History.CONTROLLER))));

        assertThat(observation.violations(stalls)).containsExactly(LOSS, TIMEOUT, ELECTION);
    }

    @Test
    void shouldExcuseOnlyTheDurationOfAStandstillOfTheMachineAndAnElection() {
        assertThat(observation.violations(ofMachine(standstill(11, 13)))).containsExactly(LOSS);
        assertThat(observation.violations(ofMachine(standstill(8, 11)))).containsExactly(LOSS, TIMEOUT);
        assertThat(observation.violations(ofMachine(standstill(1, 6)))).containsExactly(LOSS, TIMEOUT, ELECTION);
    }

    private static Stall standstill(long fromSeconds, long toSeconds) {
        return new Stall(fromSeconds * SECOND, toSeconds * SECOND, (toSeconds - fromSeconds) * SECOND);
    }

    private static Stalls ofMachine(Stall stall) {
        return Stalls.of(History.of(List.of(stall.toEvent(History.CONTROLLER), stall.toEvent("idle"))));
    }
}
