package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.ratis.DurationMeter;
import org.junit.jupiter.api.Test;

class MovingAverageTest {
    private DurationMeter meter = new DurationMeter();
    private final MovingAverage mean = new MovingAverage(() -> meter);

    @Test
    void shouldForgetWhatWasLongAgo() {
        assertThat(mean.sampleMicros()).isZero();
        add(10, 50_000);
        assertThat(mean.sampleMicros()).isEqualTo(50_000);
        for (int i = 0; i < 4; i++) {
            add(10, 1_000);
            assertThat(mean.sampleMicros()).isGreaterThan(1_000);
        }
        add(10, 1_000);
        assertThat(mean.sampleMicros()).isEqualTo(1_000);
    }

    @Test
    void shouldKnowNothingWhereNothingWasDone() {
        add(1, 7_000);
        for (int i = 0; i < 10; i++) {
            assertThat(mean.sampleMicros()).isZero();
        }
    }

    @Test
    void shouldBeginAnewWithAnotherMeter() {
        mean.sampleMicros();
        add(10, 9_000);
        mean.sampleMicros();
        meter = new DurationMeter();
        assertThat(mean.sampleMicros()).isZero();
        add(2, 3_000);
        assertThat(mean.sampleMicros()).isEqualTo(3_000);
    }

    private void add(int times, long micros) {
        for (int i = 0; i < times; i++) {
            meter.add(micros * 1_000);
        }
    }
}
