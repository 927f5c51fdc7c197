package io.stanchion.raftsm.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.transport.FollowerProgress.Sent;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Test;

class CommitIndexPacerTest {
    private static final long MILLI = 1_000_000L;

    private final FollowerProgress progress = new FollowerProgress(0);
    private final CommitIndexPacer notices = new CommitIndexPacer(0);

    @Test
    void shouldSendTheCommitIndexWithEntriesOncePerInterval() {
        assertThat(notices.tryPiggyback(10 * MILLI)).isTrue();
        assertThat(notices.tryPiggyback(19 * MILLI)).isFalse();
        assertThat(notices.tryPiggyback(20 * MILLI)).isTrue();
    }

    @Test
    void shouldReportAndSendOneHeartbeatAfterTheLastConfirmation() {
        notices.onMatched(0);
        notices.onMatched(5 * MILLI);
        assertThat(notices.isReportDue(14 * MILLI)).isFalse();
        assertThat(notices.tryHeartbeat(progress, 14 * MILLI)).isFalse();

        assertThat(notices.isReportDue(15 * MILLI)).isTrue();
        notices.onReported();

        assertThat(notices.tryHeartbeat(progress, 15 * MILLI)).isTrue();
        assertThat(notices.tryHeartbeat(progress, 99 * MILLI)).isFalse();
    }

    @Test
    void shouldPostponeTheHeartbeatWhileEntriesAreInFlight() {
        notices.onMatched(0);
        notices.onReported();
        progress.onSent(new Sent(0, 1, 100, Timestamp.currentTime()));

        assertThat(notices.tryHeartbeat(progress, 10 * MILLI)).isFalse();
        assertThat(notices.nanosUntilDue(10 * MILLI)).isEqualTo(10 * MILLI);
    }

    @Test
    void shouldSendAnAwaitedCommitIndexOnceAsSoonAsTheFollowerHasTheEntry() {
        CommitIndexPacer awaited = new CommitIndexPacer(0);
        assertThat(awaited.tryExpeditedHeartbeat(499)).isFalse();

        awaited.expedite(500);
        assertThat(awaited.tryExpeditedHeartbeat(499)).isFalse();
        assertThat(awaited.tryExpeditedHeartbeat(500)).isTrue();
        assertThat(awaited.tryExpeditedHeartbeat(501)).isFalse();
    }
}
