package io.stanchion.chaos.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgressTimeoutTest {
    private long nanos;

    @Test
    void shouldGiveUpOnlyWhenNothingHasChangedForTheLimit() {
        ProgressTimeout progressTimeout = new ProgressTimeout(() -> nanos, Duration.ofNanos(10));
        for (int step = 0; step < 10; step++) {
            nanos += 8;
            assertThat(progressTimeout.isExpired(step)).isFalse();
        }
        nanos += 8;
        assertThat(progressTimeout.isExpired(9)).isFalse();
        nanos += 4;
        assertThat(progressTimeout.isExpired(9)).isTrue();
    }
}
