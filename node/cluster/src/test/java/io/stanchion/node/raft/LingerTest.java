package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a batch waits for the publishers of the batch before it. */
class LingerTest extends LogFixture {
    private static final long ROUND_TRIP = 4 * MILLI;

    @BeforeEach
    void useDefaults() {
        log = newLog(BatchSettings.DEFAULTS);
    }

    private void publishAs(String... clients) {
        for (String client : clients) {
            log.publish(new TestPublication(client, client, "m"));
            turn();
        }
    }

    private void answerAfter(long nanos) {
        now += nanos;
        leader.last().applyAndAnswer();
        turn();
    }

    @Test
    void shouldPutPublishersThatWaitForTheirAcksIntoOneBatch() {
        publishAs("ann", "bob", "cy");
        answerAfter(ROUND_TRIP);
        publishAs("ann");
        for (int round = 0; round < 5; round++) {
            assertThat(leader.open()).hasSize(1);
            assertThat(leader.last().batch.getCommandsCount()).isEqualTo(3);
            answerAfter(ROUND_TRIP);
            publishAs("ann", "bob", "cy");
        }
    }

    @Test
    void shouldNeverDelayASinglePublisher() {
        publishAs("ann", "ann");
        answerAfter(ROUND_TRIP);
        assertThat(leader.open()).as("its second message").hasSize(1);

        answerAfter(ROUND_TRIP);
        publishAs("ann");
        assertThat(leader.open()).hasSize(1);
    }

    @Test
    void shouldWaitForOneRoundTrip() {
        publishAs("ann", "bob");
        answerAfter(ROUND_TRIP);
        pass(ROUND_TRIP - 1);
        assertThat(leader.open()).isEmpty();

        pass(1);
        assertThat(leader.open()).hasSize(1);
    }

    @Test
    void shouldNotWaitLongAfterASlowBatch() {
        publishAs("ann", "bob");
        answerAfter(SECOND);
        pass(Linger.NANOS_MAX);

        assertThat(leader.open()).hasSize(1);
    }

    @Test
    void shouldRarelyWaitIfPublishersDoNotComeBack() {
        int delays = 0;
        publishAs("first");
        for (int i = 0; i < 1_000; i++) {
            publishAs("client" + i);
            answerAfter(ROUND_TRIP);
            if (leader.open().isEmpty()) {
                delays++;
                pass(ROUND_TRIP);
            }
        }
        assertThat(delays).isBetween(1, 15);
    }
}
