package io.stanchion.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PacerTest {
    private static final long MILLI = 1_000_000;

    @ParameterizedTest
    @CsvSource({"1, 10", "2, 20", "3, 30", "50, 30"})
    void shouldSlowDownWithTheMachineToAThirdOfTheRate(double slowness, long delayMillis) {
        assertThat(new Pacer(100, () -> slowness, 0).nextDelayNanos(0)).isEqualTo(delayMillis * MILLI);
    }

    @Test
    void shouldSubtractTheTimeOfARequestButNotCatchUpAfterAStall() {
        Pacer pacer = new Pacer(100, () -> 1, 0);

        assertThat(pacer.nextDelayNanos(3 * MILLI)).isEqualTo(7 * MILLI);
        assertThat(pacer.nextDelayNanos(5_000 * MILLI)).isZero();
        assertThat(pacer.nextDelayNanos(5_000 * MILLI)).isEqualTo(10 * MILLI);
    }
}
