package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.ratis.LogClock;
import io.stanchion.raftsm.ratis.WallClocks;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerClocksTest {
    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long START = 1_700_000_000L * SECOND;
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    private long elapsed;
    private final PeerClocks clocks = new PeerClocks(() -> elapsed);

    private void reportAfterASecond(long errorNanos) {
        elapsed += SECOND;
        clocks.heard("b", START + elapsed + errorNanos);
    }

    private long errorNanos() {
        return clocks.now().get(0) - (START + elapsed);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 60})
    void shouldNotGoBackWhileReadingTheReportsThatArrivedDuringAPause(int pauseSeconds) {
        clocks.heard("b", START);

        elapsed = pauseSeconds * SECOND;
        for (long sent = SECOND; sent <= elapsed; sent += SECOND) {
            clocks.heard("b", START + sent);

            assertThat(errorNanos()).isBetween(-10 * MILLISECOND, 0L);
        }
    }

    @Test
    void shouldTrustTheReportWithTheLeastDelay() {
        reportAfterASecond(-80 * MILLISECOND);
        reportAfterASecond(0);
        reportAfterASecond(-200 * MILLISECOND);
        reportAfterASecond(-200 * MILLISECOND);

        assertThat(errorNanos()).isBetween(-MILLISECOND, 0L);
    }

    /** So a timer of the leader can end early, although all clocks are right. */
    @Test
    void shouldLetTheLogCatchUpAfterALateFirstReport() {
        reportAfterASecond(-27 * MILLISECOND);
        LogClock log = new LogClock(
                () -> new WallClocks(Instant.ofEpochSecond(0, START + elapsed), clocks.now(), 2),
                () -> elapsed,
                warning -> {});
        log.begin(START);
        long before = log.now();

        reportAfterASecond(0);

        assertThat(log.now() - before).isEqualTo(SECOND + 27 * MILLISECOND);
    }

    @Test
    void shouldFollowAClockThatRunsSlow() {
        for (int seconds = 0; seconds <= 1_000; seconds++) {
            reportAfterASecond(-seconds * MILLISECOND / 20);
        }

        assertThat(errorNanos()).isEqualTo(-50 * MILLISECOND);
    }

    @Test
    void shouldFollowAClockThatWasSetBackOnceTwoReportsAgree() {
        reportAfterASecond(0);

        reportAfterASecond(-HOUR);
        assertThat(errorNanos()).isBetween(-MILLISECOND, 0L);

        reportAfterASecond(-HOUR);
        assertThat(errorNanos()).isEqualTo(-HOUR);
    }

    @Test
    void shouldFollowAClockThatWasSetForwardAtOnce() {
        reportAfterASecond(0);

        reportAfterASecond(HOUR);

        assertThat(errorNanos()).isEqualTo(HOUR);
    }

    @Test
    void shouldDropTheClockOfANodeThatNoLongerReports() {
        reportAfterASecond(0);

        elapsed += 10 * SECOND;

        assertThat(clocks.now()).isEmpty();
    }
}
