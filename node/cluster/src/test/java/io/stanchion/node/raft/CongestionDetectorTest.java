package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CongestionDetectorTest {
    private final CongestionDetector detector = new CongestionDetector();
    private long now;

    private boolean isCongestedAfter(int seconds, int roundTripMillis) {
        for (int i = 0; i < seconds; i++) {
            now += TimeUnit.SECONDS.toNanos(1);
            detector.onRoundTrip(TimeUnit.MILLISECONDS.toNanos(roundTripMillis), now);
        }
        return detector.isCongested();
    }

    @Test
    void shouldTakeTheShortestRoundTripOfACongestedMinuteAsItsBase() {
        assertThat(isCongestedAfter(1, 2)).isFalse();
        assertThat(isCongestedAfter(30, 150)).isTrue();
        assertThat(isCongestedAfter(40, 300)).isTrue();
        assertThat(isCongestedAfter(1, 240)).isFalse();
    }

    @Test
    void shouldKeepItsBaseWhileTheSmallerLimitEndsTheCongestion() {
        assertThat(isCongestedAfter(1, 2)).isFalse();
        for (int i = 0; i < 5; i++) {
            assertThat(isCongestedAfter(100, 90)).isFalse();
            assertThat(isCongestedAfter(50, 150)).isTrue();
        }
    }
}
