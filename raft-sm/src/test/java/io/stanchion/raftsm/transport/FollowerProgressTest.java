package io.stanchion.raftsm.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.transport.FollowerProgress.Sent;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Test;

class FollowerProgressTest {
    private static final long PAUSE = 100_000_000L;

    private final FollowerProgress progress = new FollowerProgress(0);

    private Sent send(long first, int bytes) {
        Sent sent = new Sent(progress.round(), first, bytes, Timestamp.currentTime());
        progress.onSent(sent);
        return sent;
    }

    private Sent heartbeat() {
        return send(RaftLog.INVALID_LOG_INDEX, 50);
    }

    @Test
    void shouldLimitTheRequestsAndBytesInFlightButNotTheHeartbeats() {
        Sent large = send(1, 8 << 20);
        assertThat(progress.isWindowFull()).isTrue();
        heartbeat();
        progress.release(large);
        assertThat(progress.hasEntriesInFlight()).isFalse();

        for (int i = 0; i < 8; i++) {
            assertThat(progress.isWindowFull()).isFalse();
            send(2 + i, 100);
        }
        assertThat(progress.isWindowFull()).isTrue();
    }

    @Test
    void shouldWaitForAnAnswerAndForThePauseAfterALoss() {
        assertThat(progress.onLost(heartbeat(), 0))
                .as("no entries to send again")
                .isFalse();
        assertThat(progress.maySend(PAUSE)).isFalse();

        progress.onAnswered();

        assertThat(progress.maySend(PAUSE - 1)).isFalse();
        assertThat(progress.nanosUntilResumed(PAUSE - 1)).isOne();
        assertThat(progress.maySend(PAUSE)).isTrue();
    }

    @Test
    void shouldResetTheNextIndexOnceForAllFailuresOfARound() {
        Sent first = send(1, 100);
        Sent second = send(2, 100);
        Sent third = send(3, 100);
        progress.onLost(heartbeat(), 0);

        assertThat(progress.onLost(first, 0)).isTrue();
        progress.onAnswered();

        assertThat(progress.onLost(second, PAUSE)).isFalse();
        assertThat(progress.onRefused(third, 1, PAUSE)).isFalse();
        assertThat(progress.maySend(PAUSE)).isTrue();
    }

    @Test
    void shouldPauseOnlyWhenRefusalsMakeNoProgress() {
        assertThat(progress.onRefused(send(50, 100), 40, 0)).isTrue();
        assertThat(progress.onRefused(send(40, 100), 30, 0)).isTrue();
        progress.onMatched();
        assertThat(progress.onRefused(send(70, 100), 60, 0)).isTrue();
        assertThat(progress.maySend(0)).isTrue();

        assertThat(progress.onRefused(send(60, 100), 60, 0)).isTrue();

        assertThat(progress.maySend(0)).isFalse();
    }

    @Test
    void shouldWaitForTheSnapshotRequestWhateverHappensToHeartbeats() {
        progress.onSnapshotRequested();
        Sent beforeSnapshot = heartbeat();
        progress.onLost(heartbeat(), 0);
        progress.onAnswered();
        assertThat(progress.maySend(PAUSE)).isFalse();

        progress.onSnapshotRequestEnded(PAUSE);
        assertThat(progress.maySend(2 * PAUSE)).isFalse();
        progress.onAnswered();
        progress.onSnapshotInstalled();

        assertThat(progress.onRefused(beforeSnapshot, 1, PAUSE)).isFalse();
        assertThat(progress.maySend(PAUSE)).isFalse();
        assertThat(progress.maySend(2 * PAUSE)).isTrue();
    }
}
