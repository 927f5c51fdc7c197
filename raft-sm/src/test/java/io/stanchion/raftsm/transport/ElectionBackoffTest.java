package io.stanchion.raftsm.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
    private long nowMillis;
    private long term;
    private final ElectionBackoff backoff = new ElectionBackoff(300, 600, () -> nowMillis * 1_000_000);

    @Test
    void shouldDoubleFromTheSecondSlowElectionUntilTheTimeoutCoversTheDelay() {
        for (int factor : new int[] {1, 2, 4, 4, 4}) {
            electAfterStalls(1, 1_000);
            assertThat(backoff.factor()).isEqualTo(factor);
        }
        assertThat(backoff.maxMillis()).isEqualTo(2_400);
        assertThat(backoff.heartbeatMillis()).isEqualTo(150);
    }

    @Test
    void shouldNotGrowWithoutLimit() {
        electAfterStalls(20, 9_000);
        assertThat(backoff.minMillis()).isEqualTo(4_800);
    }

    @Test
    void shouldIgnoreElectionsOnFastNodes() {
        electAfterStalls(20, 200);
        assertThat(backoff.factor()).isOne();
    }

    @Test
    void shouldIgnoreDelaysThatAreLongBeforeTheElections() {
        for (int i = 0; i < 5; i++) {
            stall(1_000);
            pass(10_000);
            backoff.poll(++term);
            pass(10_000);
        }
        assertThat(backoff.factor()).isOne();
    }

    @Test
    void shouldIgnoreSlowElectionsThatAreMinutesApart() {
        electAfterStalls(1, 1_000);
        pass(120_000);
        electAfterStalls(1, 1_000);
        assertThat(backoff.factor()).isOne();
    }

    @Test
    void shouldCountLatePreVotesThatArriveTogetherOnce() {
        for (int factor : new int[] {1, 2, 4}) {
            pass(2_000);
            backoff.onPreVoteGranted(1_900);
            backoff.onPreVoteGranted(1_500);
            assertThat(backoff.factor()).isEqualTo(factor);
        }
    }

    @Test
    void shouldSpreadCandidatesThatSplitTheVoteThoughTheyMeetTheTimeout() {
        for (int i = 0; i < 5; i++) {
            backoff.poll(++term);
            pass(250);
            backoff.onCandidacy(250);
        }
        assertThat(backoff.factor()).isEqualTo(2);
    }

    @Test
    void shouldFallOnlyAsFarAsTheDelaysDo() {
        electAfterStalls(4, 2_000);
        assertThat(backoff.factor()).isEqualTo(8);

        for (int i = 0; i < 200; i++) {
            stall(500);
        }
        assertThat(backoff.factor()).isEqualTo(2);

        pass(30_000);
        assertThat(backoff.factor()).isOne();
    }

    private void electAfterStalls(int times, long millis) {
        for (int i = 0; i < times; i++) {
            stall(millis);
            backoff.poll(++term);
        }
    }

    private void stall(long millis) {
        pass(millis);
        backoff.onDelay("a stall", millis);
    }

    private void pass(long millis) {
        for (long end = nowMillis + millis; nowMillis < end; ) {
            nowMillis += 50;
            backoff.poll(term);
        }
    }
}
