package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.raft.BatchSender.State;
import io.stanchion.node.raft.ManualBatchSubmitter.Attempt;
import io.stanchion.proto.command.BatchReply;
import org.junit.jupiter.api.Test;

class BatchSenderTest {
    private final ManualBatchSubmitter leader = new ManualBatchSubmitter();
    private long now;
    private final BatchSender sender = new BatchSender(
            "a", new TestIncarnation(4), BatchSettings.DEFAULTS, leader, () -> now, (batch, answer) -> {});

    private Attempt send() {
        LogBatch batch = new LogBatch();
        batch.add(new ProposalItem.Publish(new TestPublication("orders", "me", "m"), now));
        sender.send(batch, now);
        return leader.last();
    }

    private State stateAfter(Runnable event) {
        event.run();
        sender.receive();
        return sender.state();
    }

    @Test
    void shouldDrainAndBackOffBeforeItResends() {
        Attempt first = send();
        Attempt second = send();

        assertThat(stateAfter(second::fail)).isEqualTo(State.DRAINING);
        assertThat(sender.hasCapacity()).isFalse();
        assertThat(stateAfter(first::applyAndAnswer)).isEqualTo(State.BACKING_OFF);
        assertThat(sender.tryResend()).isFalse();
        now += BatchSender.BACKOFF_NANOS;

        assertThat(sender.tryResend()).isTrue();
        assertThat(leader.numbers()).containsExactly(1L, 2L, 2L);
    }

    @Test
    void shouldTakeTheRepliesOfAnAbandonedAttemptButNotItsFailures() {
        Attempt first = send();
        Attempt second = send();
        assertThat(stateAfter(sender::onLeaderChanged)).isEqualTo(State.BACKING_OFF);
        assertThat(sender.tryResend()).isTrue();

        assertThat(stateAfter(second::fail)).isEqualTo(State.SENDING);
        assertThat(stateAfter(first::applyAndAnswer)).isEqualTo(State.SENDING);

        assertThat(sender.pollAnswered()).isNotNull();
        assertThat(sender.pollAnswered()).isNull();
    }

    @Test
    void shouldBumpItsIncarnationOnceForAllSupersededBatches() {
        BatchReply superseded = BatchReply.newBuilder()
                .setSuperseded(true)
                .setKnownIncarnation(9)
                .build();
        Attempt first = send();
        Attempt second = send();
        assertThat(stateAfter(() -> first.answer(superseded))).isEqualTo(State.BACKING_OFF);
        now += BatchSender.BACKOFF_NANOS;
        assertThat(sender.tryResend()).isTrue();

        assertThat(stateAfter(() -> second.answer(superseded))).isEqualTo(State.SENDING);
        assertThat(leader.open())
                .extracting(open -> open.batch.getIncarnation())
                .containsExactly(10L, 10L);
    }
}
