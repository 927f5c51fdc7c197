package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A running node reports its term and its committed index only to a node that may lack them. */
class WatermarkReportsTest extends MembershipFixture {
    private long nowNanos;
    private DataLossDetector detector;

    @BeforeEach
    void reportOnce() throws Exception {
        detector = new DataLossDetector(data, known("b"), others, () -> false, Duration.ZERO);
        others.node("b").process = 1;
        assertThat(isSent(1, 10, false)).isTrue();
    }

    private boolean isSent(long term, long committed, boolean isDiskShort) throws Exception {
        others.calls.clear();
        detector.reportWatermark("b", term, committed, isDiskShort, nowNanos);
        return others.calls.contains("tell b");
    }

    @Test
    void shouldRepeatAnUnchangedReportOnlyAfterSomeSeconds() throws Exception {
        nowNanos += Duration.ofSeconds(3).toNanos();
        assertThat(isSent(1, 10, false)).isFalse();

        nowNanos += Duration.ofSeconds(1).toNanos();
        assertThat(isSent(1, 10, false)).isTrue();
    }

    @Test
    void shouldReportEachChange() throws Exception {
        assertThat(isSent(1, 11, false)).isTrue();
        assertThat(isSent(2, 11, false)).isTrue();
        assertThat(isSent(2, 11, true)).isTrue();
    }

    @Test
    void shouldReportAgainToANodeThatHasRestartedOrIsNotConnected() throws Exception {
        others.node("b").process = 2;
        assertThat(isSent(1, 10, false)).isTrue();

        others.node("b").process = 0;
        assertThat(isSent(1, 10, false)).isTrue();
        assertThat(isSent(1, 10, false)).isTrue();
    }

    @Test
    void shouldReportAgainAfterACallHasFailed() throws Exception {
        others.node("b").isUp = false;
        assertThat(isSent(1, 10, true)).isTrue();

        others.node("b").isUp = true;
        assertThat(isSent(1, 10, false)).isTrue();
    }
}
