package io.stanchion.node.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.ConsumerName;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AckFloorTest {
    private static final int MAX_IN_FLIGHT = 16;

    private static SourceDurable seen(long lastSent, long pending, String... ackInboxes) {
        return new SourceDurable(
                ConsumerName.of("alice", "d", ""), lastSent, pending, MAX_IN_FLIGHT, 30, Set.of(ackInboxes));
    }

    @Test
    void shouldKeepThePositionIfNothingIsPending() {
        StoredDurable position = AckFloor.of(seen(70, 0, "a")).position(1, 100);

        assertThat(position.lastSent()).isEqualTo(70);
        assertThat(position.pending().size()).isZero();
    }

    @Test
    void shouldBeginAtTheFirstMessageIfAnyMessageMayBeThePendingOne() {
        AckFloor floor = AckFloor.of(seen(70, 1, "a"));

        assertThat(floor.position(5, 100).lastSent()).isEqualTo(4);
        assertThat(floor.position(5, 100).pending().size()).isZero();
        assertThat(LiveDurableImporter.repetition(floor, 5))
                .contains("messages 5 to 70 again, without the redelivered flag");
    }

    @Test
    void shouldRepeatOnlyWhatWasSentSinceNothingWasPending() {
        AckFloor floor = AckFloor.of(seen(60, 0, "a")).after(seen(65, 3, "a")).after(seen(70, 1, "a", "b"));

        assertThat(floor.position(1, 100).lastSent()).isEqualTo(70);
        assertThat(floor.position(1, 100).pending()).isEqualTo(SequenceRanges.of(61, 70));
    }

    @Test
    void shouldForgetTheFloorIfTheDurableMayHaveBeenCreatedAgain() {
        assertThat(AckFloor.of(seen(60, 0, "a")).after(seen(70, 1, "b")).resumesAt(1))
                .isEqualTo(1);
    }

    @Test
    void shouldNotGoBeyondTheMessagesThatAreCopied() {
        AckFloor floor = AckFloor.of(seen(60, 0, "a")).after(seen(70, 1, "a"));

        assertThat(floor.position(1, 65).pending()).isEqualTo(SequenceRanges.of(61, 65));
        assertThat(floor.position(1, 50).lastSent()).isEqualTo(50);
    }

    @Test
    void shouldCountThePendingMessagesOfAllMembersOfAGroup() throws IOException {
        List<SourceDurable> durables = SourceDurable.allOf(new ObjectMapper().readTree("""
                [{"client_id": "a", "ack_inbox": "1", "queue_name": "d:g:h", "is_durable": true, "last_sent": 3, "pending_count": 1},
                 {"client_id": "b", "ack_inbox": "2", "queue_name": "d:g:h", "is_durable": true, "last_sent": 9, "pending_count": 0},
                 {"client_id": "c", "ack_inbox": "3", "queue_name": "x:y", "is_durable": false, "last_sent": 9}]
                """));

        assertThat(durables)
                .containsExactly(new SourceDurable(ConsumerName.of("", "d", "g:h"), 9, 1, 0, 0, Set.of("1", "2")));
    }
}
