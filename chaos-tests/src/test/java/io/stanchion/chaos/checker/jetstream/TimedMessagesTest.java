package io.stanchion.chaos.checker.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.workload.jetstream.TimedStreams;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimedMessagesTest {
    private final HistoryFixture history = new HistoryFixture();

    private List<String> findings() {
        return history.checkedBy(new TimedMessages());
    }

    @Test
    void shouldFindAScheduleThatIsLostOrHasFiredTwice() {
        history.publish(1, 2, TimedStreams.SCHEDULED, 1, 1);
        assertThat(findings()).anyMatch(finding -> finding.contains("0 copies"));

        history.scheduled.add(HistoryFixture.stored(TimedStreams.SCHEDULED, 2, 1));
        assertThat(findings()).isEmpty();

        history.scheduled.add(HistoryFixture.stored(TimedStreams.SCHEDULED, 3, 1));
        assertThat(findings()).anyMatch(finding -> finding.contains("2 copies"));
    }

    @Test
    void shouldFindAMissingMarker() {
        history.expiring.add(HistoryFixture.stored(TimedStreams.EXPIRING, 2, 2));
        assertThat(findings()).contains("node a has 0 markers for 1 expired messages");

        history.expiring.add(new StoredMessage(3, 3, 0, null));
        assertThat(findings()).isEmpty();
    }
}
